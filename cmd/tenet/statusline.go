package main

import (
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/tenet-go/tenet/internal/terminal"
)

// patience is the time after which a status line appears. pace is the time
// between two updates of the line.
const (
	patience = 500 * time.Millisecond
	pace     = 100 * time.Millisecond
)

// statusLine shows one changing line on a terminal. Without a terminal, it
// shows nothing.
type statusLine struct {
	mu    sync.Mutex
	out   io.Writer // nil if not a terminal
	width int
	start time.Time
	drawn time.Time
	ended bool
}

func newStatusLine(command *cobra.Command) *statusLine {
	l := &statusLine{start: time.Now()}
	if f := asTerminal(command.ErrOrStderr()); f != nil {
		l.out = f
		l.width, _, _ = term.GetSize(int(f.Fd()))
	}
	return l
}

// show replaces the line.
func (l *statusLine) show(text string) { l.draw(func() string { return text }) }

// draw replaces the line. It calls text only if it is time for an update.
func (l *statusLine) draw(text func() string) {
	if l.out == nil {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	now := time.Now()
	if l.ended || now.Sub(l.start) < patience || now.Sub(l.drawn) < pace {
		return
	}
	l.drawn = now
	line := text()
	if l.width > 0 && len(line) >= l.width {
		line = line[:l.width-1]
	}
	fmt.Fprint(l.out, "\r\x1b[K")
	fmt.Fprint(terminal.NewWriter(l.out), line)
}

// clear removes the line until there is new text.
func (l *statusLine) clear() { l.remove(false) }

// end removes the line. It does not appear again.
func (l *statusLine) end() { l.remove(true) }

func (l *statusLine) remove(forGood bool) {
	if l.out == nil {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.ended = forGood
	if !l.drawn.IsZero() {
		fmt.Fprint(l.out, "\r\x1b[K")
	}
}
