package main

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"io"
	"log"
	"os"
	"os/exec"
	"slices"
	"sync"
)

// Each role runs in a child process, which is this program again. It finds its
// config in this environment variable.
const configVariable = "TENET_ELASTIC_CHILD"

var roles = map[string]func(context.Context, config) error{
	"registry": runRegistry,
	"gateway":  runGateway,
	"scaler":   runScaler,
	"worker":   runWorker,
}

// config tells a process what it is, and where the others are.
type config struct {
	Role, Name, Address string

	Stores, Locks     []string // the addresses of the registry's two services
	Gateway, Platform string
	Dir               string // for the registry's data
}

func isChild() bool { return os.Getenv(configVariable) != "" }

// runChild runs a role, and returns only if that fails.
func runChild() error {
	// The parent holds the other end of standard input. The system closes that when
	// the parent ends, even if it is killed.
	go func() {
		_, _ = io.Copy(io.Discard, os.Stdin)
		os.Exit(0)
	}()
	log.SetOutput(os.Stdout)
	var c config
	if err := json.Unmarshal([]byte(os.Getenv(configVariable)), &c); err != nil {
		return err
	}
	return roles[c.Role](context.Background(), c)
}

// processes are the running children.
type processes struct {
	shared config
	say    func(format string, args ...any)

	mu       sync.Mutex
	running  []*process
	isClosed bool
}

type process struct {
	config
	command *exec.Cmd
	exited  chan struct{}
}

// start starts a child, unless one with that name is running.
func (ps *processes) start(role, name, address string) error {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	if ps.isClosed {
		return errors.New("the example has ended")
	}
	if slices.ContainsFunc(ps.running, func(p *process) bool { return p.Name == name }) {
		return nil
	}
	p := &process{config: ps.shared, exited: make(chan struct{})}
	p.Role, p.Name, p.Address = role, name, address
	output, err := p.launch()
	if err != nil {
		return err
	}
	ps.running = append(ps.running, p)
	go ps.watch(p, output)
	return nil
}

func (p *process) launch() (output io.Reader, err error) {
	program, err := os.Executable()
	if err != nil {
		return nil, err
	}
	text, err := json.Marshal(p.config)
	if err != nil {
		return nil, err
	}
	p.command = exec.Command(program)
	p.command.Env = append(os.Environ(), configVariable+"="+string(text))
	p.command.Stderr = os.Stderr
	if _, err := p.command.StdinPipe(); err != nil { // see runChild
		return nil, err
	}
	if output, err = p.command.StdoutPipe(); err != nil {
		return nil, err
	}
	return output, p.command.Start()
}

// watch prints the output of a child until it exits.
func (ps *processes) watch(p *process, output io.Reader) {
	for lines := bufio.NewScanner(output); lines.Scan(); {
		ps.say("%s: %s", p.Name, lines.Text())
	}
	_ = p.command.Wait() // it was killed, or has printed its error
	ps.mu.Lock()
	defer ps.mu.Unlock()
	ps.running = slices.DeleteFunc(ps.running, func(other *process) bool { return other == p })
	close(p.exited)
}

// all returns the children, oldest first.
func (ps *processes) all() []*process {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	return slices.Clone(ps.running)
}

func (ps *processes) withRole(role string) []*process {
	return slices.DeleteFunc(ps.all(), func(p *process) bool { return p.Role != role })
}

// find returns the child with a name, or nil.
func (ps *processes) find(name string) *process {
	for _, p := range ps.all() {
		if p.Name == name {
			return p
		}
	}
	return nil
}

// kill ends a child without warning, and waits until it has exited.
func (ps *processes) kill(name string) {
	if p := ps.find(name); p != nil {
		_ = p.command.Process.Kill() // it may have exited already
		<-p.exited
	}
}

// close kills all children. Each role goes before those whose loss it would report.
func (ps *processes) close() {
	ps.mu.Lock()
	ps.isClosed = true
	ps.mu.Unlock()
	for _, role := range []string{"scaler", "gateway", "worker", "registry"} {
		for _, p := range ps.withRole(role) {
			ps.kill(p.Name)
		}
	}
}
