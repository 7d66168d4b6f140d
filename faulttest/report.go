package faulttest

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/tenet-go/tenet/linearizability/format"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/page"
)

const (
	valid, unknown        = "valid", "unknown"
	historyFile, pageFile = "history.edn", "page.html"
	// checkTimeout limits the check of a history.
	checkTimeout = 5 * time.Minute
)

// Report is the result of [Run].
type Report struct {
	// Verdict is "valid", "invalid" or "unknown". It covers only the history: a run
	// with a valid one still fails if, for example, a server has crashed.
	Verdict string
	// Reason explains a verdict other than "valid".
	Reason string
	// Seed repeats the faults as Config.Seed.
	Seed uint64
	// OK, Failed and Unknown count the operations by outcome.
	OK, Failed, Unknown int
	// Dir has the history, the page and the logs of a failed run. Otherwise it is "".
	Dir string

	property, flags string
	// faults is a pointer, so that reports can be compared with ==.
	faults *[]FaultReport
}

// Faults returns what each fault has tested, in the order of their injection.
func (r Report) Faults() []FaultReport {
	if r.faults == nil {
		return nil
	}
	return slices.Clone(*r.faults)
}

// String returns the verdict, what each fault has tested, and where to find the
// evidence of a failure.
func (r Report) String() string {
	lines := []string{fmt.Sprintf("%s (%s): %s, seed %d", r.Verdict, r.property, r.outcomes(), r.Seed)}
	if r.Reason != "" {
		lines = append(lines, r.Reason)
	}
	for _, f := range r.Faults() {
		lines = append(lines, f.String())
	}
	if len(r.Faults()) == 0 {
		lines = append(lines, "no fault was injected")
	}
	if r.Dir != "" {
		lines = append(lines, "page:  "+filepath.Join(r.Dir, pageFile))
	}
	if r.Dir != "" && r.flags != "" {
		lines = append(lines, "check: "+r.command(filepath.Join(r.Dir, historyFile)))
	}
	return strings.Join(lines, "\n")
}

func (r Report) outcomes() string {
	return fmt.Sprintf("%d ok, %d failed, %d of unknown outcome", r.OK, r.Failed, r.Unknown)
}

func (r Report) command(file string) string {
	return fmt.Sprintf("tenet history check %s %q", r.flags, file)
}

// conclude checks the history, even if a problem has aborted the run, and saves
// the evidence of a failure.
func (r *run) conclude(ctx context.Context, problem error) (Report, error) {
	p := &page.Page{
		Title: r.Workload.property, File: historyFile, History: &history.History{}, Verdict: unknown, Earliest: -1, Faults: r.pageFaults(),
		Node: func(process int64) int { return r.clients[process%int64(r.Clients)].node.ID },
	}
	file, err := r.recorder.encode()
	if err == nil {
		err = r.check(ctx, file, p)
	}
	if err != nil {
		p.Verdict, p.Reason = unknown, err.Error()
	}
	report := r.report(p)
	if problem == nil && p.Verdict == valid {
		if slices.ContainsFunc(r.clients, func(c *client) bool { return c.observed }) {
			return report, nil
		}
		problem = fmt.Errorf("%s, so the run shows nothing: check the client", r.Workload.unobserved)
	}
	describe(p, report, problem)
	report.Dir, err = r.save(file, p)
	return report, errors.Join(problem, errors.New(report.String()), err)
}

func (r *run) check(ctx context.Context, file []byte, p *page.Page) error {
	if len(file) == 0 {
		return errors.New("no client has connected")
	}
	h, err := r.history(ctx, file)
	if err != nil {
		return err
	}
	p.History = h
	ctx, cancel := context.WithTimeout(ctx, checkTimeout)
	defer cancel()
	return r.Workload.decide(ctx, p, r.recorder.originals)
}

// history returns what is checked. If tenet history check knows the model, the
// history is parsed from its file, so that the verdict is that of the command.
func (r *run) history(ctx context.Context, file []byte) (*history.History, error) {
	if r.Workload.flags == "" {
		return r.recorder.build()
	}
	h, _, err := format.Read(context.WithoutCancel(ctx), bytes.NewReader(file), historyFile, format.Options{Format: format.JepsenEDN})
	return h, err
}

func (r *run) report(p *page.Page) Report {
	count := map[history.Status]int{}
	for _, op := range p.History.Operations {
		count[op.Status]++
	}
	return Report{
		Verdict: p.Verdict, Reason: strings.TrimSpace(p.Reason + "\n" + p.Explanation), Seed: r.Seed,
		OK: count[history.OK], Failed: count[history.Fail], Unknown: count[history.Info],
		property: r.Workload.property, flags: r.Workload.flags, faults: new(r.reportFaults(p.History)),
	}
}

// describe adds the facts of a failed run to its page.
func describe(p *page.Page, report Report, problem error) {
	if report.flags != "" {
		p.Command = report.command(historyFile)
	}
	p.Summary = []page.Field{{Name: "operations", Value: report.outcomes()}, {Name: "seed", Value: fmt.Sprint(report.Seed)}}
	if problem != nil {
		cause, _, _ := strings.Cut(problem.Error(), "\n")
		p.Summary = append(p.Summary, page.Field{Name: "problem", Value: cause})
	}
	if p.Verdict == valid {
		p.Verdict, p.Reason = unknown, "The recorded history is valid, but the run has failed."
	}
}

func (r *run) save(file []byte, p *page.Page) (string, error) {
	_ = os.MkdirAll(r.Dir, 0o755) // MkdirTemp fails too then
	dir, err := os.MkdirTemp(r.Dir, "tenet-faulttest-")
	if err != nil {
		return "", fmt.Errorf("save the history: %w", err)
	}
	write := func(name string, data []byte) {
		err = errors.Join(err, os.WriteFile(filepath.Join(dir, name), data, 0o644))
	}
	var html bytes.Buffer
	err = page.Write(&html, *p)
	write(pageFile, html.Bytes())
	write(historyFile, file)
	write("events.log", r.recorder.log.Bytes())
	for _, n := range r.nodes {
		write(fmt.Sprintf("node-%d.log", n.ID), n.output())
	}
	return dir, err
}
