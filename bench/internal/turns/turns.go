// Package turns measures systems in alternation, for Tenet's own tests and
// benchmarks. Each system runs in a child process, so that its CPU time and peak
// memory are its own. The child is the same program: it finds its task with
// [Job], starts the system, and calls [Serve].
package turns

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"time"
)

const (
	// jobVariable holds a child's job, as JSON.
	jobVariable = "TENET_BENCH_JOB"
	// samplesDescriptor is the file to which a child writes its samples. Its
	// standard output is not free if it is a test program.
	samplesDescriptor = 3
	// longestWarmUp bounds the first turn, in which a system opens its
	// connections and prepares its log files.
	longestWarmUp = 2 * time.Second
)

// Plan says how to measure.
type Plan struct {
	Rounds int
	Length time.Duration // of one turn
	Args   []string      // the arguments of a child
}

// Alternate starts a child for each job, and gives each a turn to warm up and
// then one turn in each round. It returns the samples of each job.
func Alternate[J any](ctx context.Context, plan Plan, jobs []J) (all []Samples, err error) {
	var children []*child
	defer func() {
		for _, c := range children {
			err = errors.Join(err, c.stop())
		}
	}()
	for _, job := range jobs {
		c, err := start(job, plan.Args)
		if err != nil {
			return nil, err
		}
		children = append(children, c)
		if _, err := c.turn(ctx, min(plan.Length, longestWarmUp)); err != nil {
			return nil, err
		}
	}
	all = make([]Samples, len(jobs))
	for range plan.Rounds {
		for i, c := range children {
			sample, err := c.turn(ctx, plan.Length)
			if err != nil {
				return nil, err
			}
			all[i] = append(all[i], sample)
		}
	}
	return all, nil
}

// Job returns the job of this process, and false if the process is no child.
func Job[J any]() (job J, isChild bool) {
	text := os.Getenv(jobVariable)
	if text == "" {
		return job, false
	}
	if err := json.Unmarshal([]byte(text), &job); err != nil {
		panic(err) // impossible: the same program has encoded it
	}
	return job, true
}

// Serve calls measure for each turn of this child, until the parent is done.
func Serve(measure func(length time.Duration) (Sample, error)) error {
	lengths := json.NewDecoder(os.Stdin)
	samples := json.NewEncoder(os.NewFile(samplesDescriptor, "samples"))
	for {
		var length time.Duration
		if err := lengths.Decode(&length); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		sample, err := measure(length)
		if err != nil {
			return err
		}
		if err := samples.Encode(sample); err != nil {
			return err
		}
	}
}

// child is the parent's view of a child process.
type child struct {
	cmd     *exec.Cmd
	lengths io.WriteCloser
	samples *os.File
	output  bytes.Buffer // shown if the child fails
}

func start(job any, args []string) (*child, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	text, err := json.Marshal(job)
	if err != nil {
		return nil, err
	}
	// No context kills the child: it ends with its input, and removes its files.
	c := &child{cmd: exec.CommandContext(context.Background(), self, args...)}
	c.cmd.Env = append(os.Environ(), jobVariable+"="+string(text))
	c.cmd.Stdout, c.cmd.Stderr = &c.output, &c.output
	if c.lengths, err = c.cmd.StdinPipe(); err != nil {
		return nil, err
	}
	samples, theirs, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	defer theirs.Close() //nolint:errcheck // the child has its own copy
	c.samples = samples
	c.cmd.ExtraFiles = []*os.File{theirs}
	if err := c.cmd.Start(); err != nil {
		return nil, errors.Join(err, samples.Close())
	}
	return c, nil
}

func (c *child) turn(ctx context.Context, length time.Duration) (sample Sample, err error) {
	if err := context.Cause(ctx); err != nil {
		return sample, err
	}
	if err := json.NewEncoder(c.lengths).Encode(length); err != nil {
		return sample, fmt.Errorf("begin a turn: %w", err)
	}
	if err := json.NewDecoder(c.samples).Decode(&sample); err != nil {
		return sample, fmt.Errorf("read the result of a turn: %w", err)
	}
	return sample, nil
}

func (c *child) stop() error {
	closed := c.lengths.Close()
	if err := errors.Join(closed, c.cmd.Wait(), c.samples.Close()); err != nil {
		return fmt.Errorf("child process: %w\n%s", err, &c.output)
	}
	return nil
}
