package proctree

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
)

// Command describes a program for [Start].
type Command struct {
	// Args is the command line. The program must stay in the foreground.
	Args []string
	// Env is added to the environment.
	Env []string
	// Dir is the working directory, whose owner runs the program. It may be nil.
	Dir *Dir

	Stdin          io.Reader `json:"-"`
	Stdout, Stderr io.Writer `json:"-"`
}

// Process is a running command with all processes that it starts: on Linux its
// descendants, and on macOS its process group. When the first process exits, the
// others are killed. After that, the methods have no effect.
type Process struct {
	// PID is the ID of the first process.
	PID int
	// Done is closed when all processes have ended.
	Done chan struct{}

	supervisor int
	control    *os.File
	code       int
}

// supervisorName is the os.Args[0] that makes an executable a supervisor.
const supervisorName = "tenet-supervisor"

// started is a supervisor's first report. The second is the exit code.
type started struct {
	PID   int
	Error string
}

// Start starts a command under a supervisor: a second process of the running
// executable, which does not get past the initialization of this package. The
// supervisor stops the command when its control pipe closes, so also if the
// caller is killed.
func Start(c Command) (*Process, error) {
	if err := Supported(); err != nil {
		return nil, err
	}
	if len(c.Args) == 0 {
		return nil, errors.New("empty command line: expected a program and its arguments")
	}
	supervisor, control, reports, err := startSupervisor(c)
	if err != nil {
		return nil, err
	}
	var first started
	decoder := json.NewDecoder(reports)
	err = errors.Join(json.NewEncoder(control).Encode(c), decoder.Decode(&first))
	p := &Process{PID: first.PID, Done: make(chan struct{}), supervisor: supervisor.Process.Pid, control: control, code: -1}
	go func() {
		_ = decoder.Decode(&p.code) // it fails if the supervisor was killed
		_, _, _ = control.Close(), reports.Close(), supervisor.Wait()
		close(p.Done)
	}()
	if first.Error != "" {
		err = errors.New(first.Error)
	}
	if err != nil {
		p.Stop()
		return nil, err
	}
	return p, nil
}

func startSupervisor(c Command) (_ *exec.Cmd, control, reports *os.File, _ error) {
	self, err := os.Executable()
	if err != nil {
		return nil, nil, nil, err
	}
	theirControl, control, err := os.Pipe()
	if err != nil {
		return nil, nil, nil, err
	}
	defer theirControl.Close() //nolint:errcheck // the supervisor has its own copy
	reports, theirReports, err := os.Pipe()
	if err != nil {
		return nil, nil, nil, errors.Join(err, control.Close())
	}
	defer theirReports.Close() //nolint:errcheck // the supervisor has its own copy
	supervisor := &exec.Cmd{
		Path: self, Args: []string{supervisorName}, Stdin: c.Stdin, Stdout: c.Stdout, Stderr: c.Stderr,
		ExtraFiles: []*os.File{theirControl, theirReports}, SysProcAttr: ownGroup(),
	}
	if c.Dir != nil {
		supervisor.ExtraFiles = append(supervisor.ExtraFiles, c.Dir.inUse)
	}
	if err := supervisor.Start(); err != nil {
		return nil, nil, nil, errors.Join(fmt.Errorf("start the supervisor of %s: %w", filepath.Base(c.Args[0]), err), control.Close(), reports.Close())
	}
	return supervisor, control, reports, nil
}

// Wait waits for all processes, and returns the exit code of the first one, or
// -1 if a signal has ended it.
func (p *Process) Wait() int {
	<-p.Done
	return p.code
}

// Kill kills all processes, and waits for their end. None of them gets to react
// to the death of another.
func (p *Process) Kill() {
	p.Pause()
	p.Signal(os.Kill)
	<-p.Done
}

// Stop sends SIGINT, so that the command can release resources such as shared
// memory, and kills it after two seconds. It waits for all processes.
func (p *Process) Stop() {
	_ = p.control.Close() // it may be closed
	<-p.Done
}
