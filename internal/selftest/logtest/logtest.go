// Package logtest collects log messages, for Tenet's own tests.
package logtest

import (
	"log/slog"
	"slices"
	"strings"
	"sync"
)

// Log keeps the messages of its loggers. The zero value is ready, and is safe for
// concurrent use.
type Log struct {
	mu    sync.Mutex
	lines []string
}

// Logger returns a logger whose messages from level on are kept.
func (l *Log) Logger(level slog.Level) *slog.Logger {
	return slog.New(slog.NewTextHandler(l, &slog.HandlerOptions{Level: level}))
}

// Write keeps one message.
func (l *Log) Write(line []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.lines = append(l.lines, string(line))
	return len(line), nil
}

// Lines returns the messages that contain all the given texts.
func (l *Log) Lines(texts ...string) []string {
	l.mu.Lock()
	defer l.mu.Unlock()
	lines := slices.Clone(l.lines)
	for _, text := range texts {
		lines = slices.DeleteFunc(lines, func(line string) bool { return !strings.Contains(line, text) })
	}
	return lines
}
