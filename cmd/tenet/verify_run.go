package main

import (
	"context"
	"fmt"
	"io"
	"slices"
	"sync"

	"github.com/tenet-go/tenet/explore/evidence"
)

// mainProtocols run first. Raft takes longest, so it starts at once, beside
// protocols that give a first result soon.
var mainProtocols = []string{"raft", "paxos", "twopc", "multipaxos", "kv", "lock", "detector", "counter"}

// mainFirst returns the protocols with the main ones moved to the front.
func mainFirst(all []*evidence.Protocol) []*evidence.Protocol {
	rank := func(p *evidence.Protocol) int {
		if i := slices.Index(mainProtocols, p.Name); i >= 0 {
			return i
		}
		return len(mainProtocols)
	}
	ordered := slices.Clone(all)
	slices.SortStableFunc(ordered, func(a, b *evidence.Protocol) int { return rank(a) - rank(b) })
	return ordered
}

// verification is the run of one protocol's checks.
type verification struct {
	protocol *evidence.Protocol
	// checks is closed after result is set. result stays nil if the command
	// was interrupted before this protocol started.
	checks chan evidence.Rung
	result *evidence.Ladder
}

// runAll verifies the protocols, and prints a sentence for each. It returns the
// results of those that have started, in order.
func (f *verifyFlags) runAll(ctx context.Context, out io.Writer, order []*evidence.Protocol, o evidence.Options, progress *verifyProgress) []*evidence.Ladder {
	conclude := func(l *evidence.Ladder) {
		progress.print(func() { fmt.Fprintf(out, "%s\n\n", wrap(sentence(l), "", "  ")) })
	}
	// Without details, a sentence appears as soon as its protocol ends. With them,
	// it must wait until the details of all earlier protocols are printed.
	atEnd := conclude
	details := io.Discard
	if f.details {
		atEnd = func(*evidence.Ladder) {}
		details = out
	}
	ladders := []*evidence.Ladder{}
	for _, v := range start(ctx, order, o, progress, atEnd) {
		v.follow(details, progress)
		if v.result == nil {
			continue
		}
		if f.details {
			conclude(v.result)
		}
		ladders = append(ladders, v.result)
	}
	return ladders
}

// start starts to verify the protocols, in order. One protocol often waits for
// its processes or uses one core, so three run at a time, unless large models
// need the memory.
func start(ctx context.Context, order []*evidence.Protocol, o evidence.Options, progress *verifyProgress, atEnd func(*evidence.Ladder)) []*verification {
	const maxChecks = 1024 // with more, a protocol waits until its results are read
	all := make([]*verification, len(order))
	turns := make(chan *verification, len(order))
	for i, p := range order {
		all[i] = &verification{protocol: p, checks: make(chan evidence.Rung, maxChecks)}
		turns <- all[i]
	}
	close(turns)
	worker := func() {
		for v := range turns {
			if v == all[0] || ctx.Err() == nil {
				own := o
				own.Progress = func(what string) { progress.show(v.protocol, what) }
				own.Report = func(r evidence.Rung) { v.checks <- r }
				v.result = runChecks(ctx, v.protocol, own, len(order) == 1)
				atEnd(v.result)
			}
			close(v.checks)
		}
	}
	go worker()
	if !o.Deep {
		go worker()
		go worker()
	}
	return all
}

// follow waits for the protocol's end, and prints each check as it ends.
func (v *verification) follow(out io.Writer, progress *verifyProgress) {
	progress.follow(v.protocol)
	title := sync.OnceFunc(func() { fmt.Fprintf(out, "%s: %s\n", v.protocol.Name, v.protocol.Title) })
	model := ""
	for r := range v.checks {
		progress.print(func() {
			title()
			writeCheck(out, &r, r.Model != model)
		})
		model = r.Model
	}
}
