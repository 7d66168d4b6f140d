package processtest

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"sync"
	"time"

	"github.com/tenet-go/tenet/internal/check/proctree"
)

// killed is the exit code of a process that a signal has ended.
const killed = -1

// process is a node's process, as its parent sees it.
type process struct {
	in     io.WriteCloser
	handle *proctree.Process
	// listen has the address when the node runs. ended is closed when the process
	// has ended, and then code is its exit code, -1 after a signal.
	listen chan string
	ended  chan struct{}
	code   int

	mu      sync.Mutex
	last    uint64
	waiting map[uint64]chan response
	// wanted are the exit codes that the process may end with.
	wanted []int
}

// ErrNoEffect means that a request had no effect, and never will.
var ErrNoEffect = errors.New("no effect")

// ErrUnknown means that a request may or may not take effect.
var ErrUnknown = errors.New("outcome unknown")

// startProcess starts the running executable as a node whose stderr goes to
// log.
func startProcess(s *settings, log io.Writer) (*process, error) {
	executable, err := os.Executable()
	if err != nil {
		return nil, err
	}
	stdin, in, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	defer stdin.Close() //nolint:errcheck // the node has its own copy
	out, stdout, err := os.Pipe()
	if err != nil {
		return nil, errors.Join(err, in.Close())
	}
	defer stdout.Close() //nolint:errcheck // the node has its own copy
	handle, err := proctree.Start(proctree.Command{
		Args: []string{executable}, Env: []string{variable + "=1"}, Stdin: stdin, Stdout: stdout, Stderr: log,
	})
	if err != nil {
		return nil, errors.Join(fmt.Errorf("start a node's process: %w", err), in.Close(), out.Close())
	}
	p := &process{in: in, handle: handle, listen: make(chan string, 1), ended: make(chan struct{}), waiting: map[uint64]chan response{}}
	go func() {
		p.receive(out)
		_, _ = in.Close(), out.Close() // the other ends are closed
		p.code = handle.Wait()
		close(p.ended)
	}()
	return p, p.write(s)
}

// receive reads the node's responses until its process exits.
func (p *process) receive(out io.Reader) {
	lines := json.NewDecoder(bufio.NewReader(out))
	for {
		var r response
		if err := lines.Decode(&r); err != nil {
			_, _ = io.Copy(io.Discard, out) // it is not a node: the exit code says so
			return
		}
		if r.Listen != "" {
			p.listen <- r.Listen
			continue
		}
		p.mu.Lock()
		if waiting := p.waiting[r.ID]; waiting != nil {
			waiting <- r
		}
		delete(p.waiting, r.ID)
		p.mu.Unlock()
	}
}

func (p *process) write(line any) error {
	b, err := json.Marshal(line)
	if err != nil {
		return err
	}
	_, err = p.in.Write(append(b, '\n'))
	return err
}

// ask sends a request. An error matches ErrNoEffect or ErrUnknown.
func (p *process) ask(ctx context.Context, text string) (string, error) {
	r := request{Text: text}
	answer := make(chan response, 1)
	p.mu.Lock()
	p.last++
	r.ID = p.last
	p.waiting[r.ID] = answer
	p.mu.Unlock()
	defer func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		delete(p.waiting, r.ID)
	}()
	if deadline, ok := ctx.Deadline(); ok {
		r.Time = time.Until(deadline)
	}
	if err := p.write(r); err != nil {
		return "", fmt.Errorf("%w: the node's process is not running: %w", ErrNoEffect, err)
	}
	select {
	case a := <-answer:
		switch {
		case a.Error == "":
			return a.Result, nil
		case a.NoEffect:
			return "", fmt.Errorf("%w: %s", ErrNoEffect, a.Error)
		}
		return "", fmt.Errorf("%w: %s", ErrUnknown, a.Error)
	case <-p.ended:
		return "", fmt.Errorf("%w: the process has exited", ErrUnknown)
	case <-ctx.Done():
		return "", fmt.Errorf("%w: %w", ErrUnknown, ctx.Err())
	}
}

// limit sets how many bytes the node may still write.
func (p *process) limit(space int64) error { return p.write(request{Space: &space}) }

// expect sets the exit codes that are allowed from now on.
func (p *process) expect(codes ...int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.wanted = codes
}

// expected reports whether the process, which has ended, was expected to end.
func (p *process) expected() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, code := range p.wanted {
		if code == p.code {
			return true
		}
	}
	return false
}

// over reports whether the process has ended.
func (p *process) over() bool {
	select {
	case <-p.ended:
		return true
	default:
		return false
	}
}

// kill ends the process at once, and returns when it has ended.
func (p *process) kill() {
	p.expect(killed, exitFull)
	p.handle.Signal(os.Kill)
	<-p.ended
}
