package main

import (
	"fmt"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// server is a child process.
type server struct{ *exec.Cmd }

func (s *server) kill() {
	if s != nil && s.Process != nil {
		_ = s.Process.Kill() // it may have ended
		_ = s.Wait()
	}
}

// figure returns the number after a label in a file of /proc, or NaN.
func (s *server) figure(file, label string) (n float64) {
	text, _ := os.ReadFile(fmt.Sprintf("/proc/%d/%s", s.Process.Pid, file))
	_, rest, _ := strings.Cut(string(text), label)
	if _, err := fmt.Sscan(rest, &n); err != nil {
		return math.NaN()
	}
	return n
}

func (s *server) peak() float64 { return s.figure("status", "VmHWM:") / 1024 }

// cpu returns the seconds for which its threads have run.
func (s *server) cpu() (seconds float64) {
	threads, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*", s.Process.Pid)) // the pattern is valid
	for _, thread := range threads {
		seconds += s.figure("task/"+filepath.Base(thread)+"/schedstat", "") / 1e9
	}
	return seconds
}
