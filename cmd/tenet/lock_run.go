package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/internal/check/proctree"
	"github.com/tenet-go/tenet/lock"
	"github.com/tenet-go/tenet/lock/client"
	"github.com/tenet-go/tenet/replicated"
)

// The exit codes of tenet lock run. From 124 on, they are those of timeout(1).
const (
	exitLockLost      = 123
	exitLockBusy      = 124
	exitLockFailed    = 125
	exitNotExecutable = 126
	exitNotFound      = 127
	exitSignaled      = 128
)

// lockServerTimeout limits the calls that wait only for the servers.
const lockServerTimeout = 10 * time.Second

// lockRunner has the arguments of tenet lock run.
type lockRunner struct {
	connection
	servers          []string
	request          client.Request
	ttl, grace, wait time.Duration
	waitChildren     bool
	args             []string
}

func newLockRun() *cobra.Command {
	r := &lockRunner{}
	command := &cobra.Command{
		Use:   "run NAME [flags] -- COMMAND [ARGUMENT...]",
		Short: "Run a command while holding a lock",
		Long: `Run waits for an exclusive lock, runs the command, and releases the lock. The command gets the fencing
token in $TENET_LOCK_TOKEN, the lock's name in $TENET_LOCK_NAME, and the signals that are sent to tenet.

Processes that the command leaves behind are stopped before the lock is released. With
--wait-children, the lock is held until they have ended by themselves.

If the lock cannot be renewed, the processes get SIGTERM, and after --grace SIGKILL, both before the
lock expires. They are also killed if tenet is. See docs/build/lock.md for the limits.

Exit codes: that of the command, or 128+N after signal N; 123 lock lost, 124 not acquired within
--wait, 125 servers unreachable or another failure, 126 command not executable, 127 command not
found, 2 usage error.`,
		Example: `  tenet lock run backup -- ./backup.sh
  tenet lock run report --wait 0 --servers 10.0.0.1:7400,10.0.0.2:7400,10.0.0.3:7400 -- make report`,
		RunE: r.run,
	}
	r.register(command)
	flags := command.Flags()
	flags.StringSliceVar(&r.servers, "servers", []string{defaultLockServer}, "`addresses` of some of the servers")
	flags.DurationVar(&r.wait, "wait", 0, "how long to wait for the lock; with 0, fail if it is held (default: no limit)")
	flags.DurationVar(&r.ttl, "ttl", 10*time.Second, "how long the lock stays held if this machine fails")
	flags.DurationVar(&r.grace, "grace", 0, "time between SIGTERM and SIGKILL, at most a quarter of --ttl (default: a tenth)")
	flags.BoolVar(&r.waitChildren, "wait-children", false, "hold the lock until the command's child processes have ended, instead of stopping them")
	flags.StringVar(&r.request.Note, "note", "", "text that tenet lock who and other observers see, such as a host name")
	return command
}

func (r *lockRunner) run(command *cobra.Command, args []string) error {
	if err := r.complete(command, args); err != nil {
		return err
	}
	code, err := proctree.Run(func(tree *proctree.Tree) int {
		code, err := r.work(tree)
		if err != nil {
			command.PrintErrln("tenet:", err)
		}
		return code
	})
	if err != nil {
		command.PrintErrln("tenet:", err)
		code = exitLockFailed
	}
	return exitCode(code)
}

func (r *lockRunner) complete(command *cobra.Command, args []string) error {
	if command.ArgsLenAtDash() != 1 || len(args) < 2 {
		return fmt.Errorf("expected a lock name, then --, then a command; usage: %s", command.UseLine())
	}
	r.request.Name, r.args = args[0], args[1:]
	r.request.Try = command.Flags().Changed("wait") && r.wait == 0
	if !command.Flags().Changed("grace") {
		r.grace = r.ttl / 10
	}
	switch _, err := client.New(nil, client.Config{TTL: r.ttl}); {
	case err != nil:
		return fmt.Errorf("--ttl: %w", err)
	case r.ttl == 0:
		return errors.New("--ttl 0: expected at least 2s")
	case r.grace < 0 || r.grace > r.ttl/4:
		return fmt.Errorf("--grace %v: expected 0 to %v, a quarter of --ttl", r.grace, r.ttl/4)
	case r.wait < 0:
		return fmt.Errorf("--wait %v: expected 0 or more", r.wait)
	}
	return lock.Command{Op: lock.Acquire{Request: 1, Limit: 1, Name: r.request.Name, Note: r.request.Note}}.Check()
}

// work returns the exit code, and an error to report.
func (r *lockRunner) work(tree *proctree.Tree) (code int, err error) {
	if _, err := exec.LookPath(r.args[0]); errors.Is(err, exec.ErrNotFound) || errors.Is(err, fs.ErrNotExist) {
		return exitNotFound, err
	} else if err != nil {
		return exitNotExecutable, err
	}
	conn := replicated.NewClient(r.servers, r.client())
	locks, err := client.New(conn, client.Config{TTL: r.ttl})
	if err != nil {
		return exitLockFailed, err
	}
	var held *client.Held
	defer func() {
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		defer cancel()
		if held != nil {
			_ = held.Unlock(ctx) // after a failure, Close ends the whole session, or says why it cannot
		}
		err = errors.Join(err, locks.Close(ctx), conn.Close())
	}()
	signal := interruptible(tree, func(ctx context.Context) { held, err = r.acquire(ctx, locks) })
	switch {
	case signal != 0:
		return exitSignaled + int(signal), nil
	case errors.Is(err, client.ErrBusy):
		return exitLockBusy, err
	case err != nil:
		return exitLockFailed, err
	}
	if err := tree.Start(r.args, "TENET_LOCK_TOKEN="+held.Token().String(), "TENET_LOCK_NAME="+r.request.Name); err != nil {
		return exitNotExecutable, err
	}
	defer r.stop(tree, held)
	return r.supervise(tree, held)
}

// interruptible calls f, and returns the signal that has canceled it, or 0.
func interruptible(tree *proctree.Tree, f func(context.Context)) syscall.Signal {
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() {
		defer close(done)
		f(ctx)
	}()
	defer func() {
		cancel()
		<-done
	}()
	for {
		select {
		case <-done:
			return 0
		case <-tree.Orphaned:
			return syscall.SIGKILL
		case s := <-tree.Signals:
			if proctree.Fatal(s) {
				return s.(syscall.Signal)
			}
		}
	}
}

// acquire returns a lock that lasts long enough to start and stop the command.
func (r *lockRunner) acquire(ctx context.Context, locks *client.Locks) (*client.Held, error) {
	if r.wait > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeoutCause(ctx, r.wait, client.ErrBusy)
		defer cancel()
	}
	prompt, cancel := context.WithTimeout(ctx, lockServerTimeout)
	defer cancel()
	// A query comes first, so that another application gets no lock commands.
	if _, err := locks.Who(prompt, r.request.Name); err != nil {
		return nil, fmt.Errorf("no lock service responds at --servers %s: %w", strings.Join(r.servers, ","), err)
	}
	if r.request.Try {
		ctx = prompt
	}
	for {
		held, err := locks.Request(ctx, r.request)
		switch {
		case err == nil && r.untilKill(held) > r.grace:
			return held, nil
		case err == nil:
			_ = held.Unlock(ctx) // the client retries by itself
		case ctx.Err() != nil && r.wait > 0:
			return nil, fmt.Errorf("%q was not acquired within --wait %v: %w", r.request.Name, r.wait, context.Cause(ctx))
		case ctx.Err() != nil || !errors.Is(err, client.ErrLost) && !errors.Is(err, client.ErrExpired):
			return nil, err
		}
	}
}

// untilKill returns how long the processes may still run. It leaves the operating
// system a twentieth of the TTL to end them.
func (r *lockRunner) untilKill(held *client.Held) time.Duration { return held.Remaining() - r.ttl/20 }

// supervise forwards signals until the command has exited or must be stopped. With
// --wait-children, it goes on until all processes have ended.
func (r *lockRunner) supervise(tree *proctree.Tree, held *client.Held) (int, error) {
	var code int
	var childrenEnded <-chan struct{} // nil while the command runs
	var stopSignal os.Signal          // one that came while the command ran
	for r.untilKill(held) > r.grace {
		select {
		case code = <-tree.Exited:
			if !r.waitChildren {
				return code, nil
			}
			childrenEnded = tree.Empty
			// The signal has reached only the command's process group, not a daemon.
			if stopSignal != nil {
				tree.Broadcast(stopSignal)
			}
		case <-childrenEnded:
			return code, nil
		case s := <-tree.Signals:
			if s == syscall.SIGTERM || s == os.Interrupt {
				stopSignal = s
			}
			if childrenEnded == nil {
				tree.Forward(s)
			} else {
				tree.Broadcast(s) // no command is left to pass it on to a daemon
			}
		case <-tree.Orphaned:
			tree.Broadcast(os.Kill)
			return exitLockFailed, errors.New("tenet was killed, so the command was killed too")
		case <-held.Context().Done():
		case <-time.After(r.untilKill(held) - r.grace):
		}
	}
	// The operator must know this case: the next holder may have started already.
	if errors.Is(context.Cause(held.Context()), client.ErrExpired) {
		return exitLockLost, fmt.Errorf("the lock %q has expired, or another cluster has replaced the servers, so the command was killed; "+
			"another holder may have overlapped with it", r.request.Name)
	}
	return exitLockLost, fmt.Errorf("the lock %q could not be renewed, so the command was stopped", r.request.Name)
}

// stop ends all remaining processes.
func (r *lockRunner) stop(tree *proctree.Tree, held *client.Held) {
	tree.Broadcast(syscall.SIGTERM)
	select {
	case <-tree.Empty:
	case <-held.Context().Done():
	case <-time.After(min(r.grace, r.untilKill(held))):
	}
	tree.Kill()
}
