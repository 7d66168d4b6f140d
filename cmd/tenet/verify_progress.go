package main

import (
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/explore/evidence"
)

// verifyProgress reports the progress of tenet verify on standard error: in a
// status line on a terminal, and otherwise with a line per progressPause.
type verifyProgress struct {
	line  *statusLine
	log   io.Writer
	total int

	mu      sync.Mutex
	current *evidence.Protocol // the first protocol that has not finished
	number  int                // its position, from 1
	logged  time.Time
}

// newVerifyProgress returns the progress of total protocols. If quiet is set, it
// writes only to a terminal.
func newVerifyProgress(command *cobra.Command, total int, quiet bool) *verifyProgress {
	p := &verifyProgress{line: newStatusLine(command), log: command.ErrOrStderr(), total: total, logged: time.Now()}
	if quiet || p.line.out != nil {
		p.log = io.Discard
	}
	return p
}

// follow makes protocol the one whose progress is shown.
func (p *verifyProgress) follow(protocol *evidence.Protocol) {
	p.mu.Lock()
	p.current, p.number = protocol, p.number+1
	p.mu.Unlock()
	p.show(protocol, "running")
}

// show reports what a protocol's checks are doing.
func (p *verifyProgress) show(protocol *evidence.Protocol, what string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if protocol != p.current {
		return
	}
	text := func() string { return fmt.Sprintf("[%d/%d] %s: %s", p.number, p.total, protocol.Name, what) }
	if p.line.draw(text); time.Since(p.logged) > progressPause {
		p.logged = time.Now()
		fmt.Fprintln(p.log, text())
	}
}

// print calls write while the status line is hidden.
func (p *verifyProgress) print(write func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.line.clear()
	write()
}
