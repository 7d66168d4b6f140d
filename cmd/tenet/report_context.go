package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/linearizability"
	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/history"
)

// This file adds to the report of a violation what its witness leaves out.

// otherFailedKeys returns the keys without an order, except that of the verdict.
func otherFailedKeys(v *linearizability.Verdict) []string {
	if v.Failed == nil {
		return nil
	}
	var keys []string
	for _, part := range v.Parts {
		if part.Outcome == engine.Invalid && part.Key != v.Failed.Key {
			keys = append(keys, part.Key.String())
		}
	}
	return slices.Compact(keys) // the parts of one key are adjacent
}

// shownKeys limits the keys in the text of a report. Its JSON has them all.
const shownKeys = 10

func describeOtherKeys(keys []string) string {
	if len(keys) == 0 {
		return ""
	}
	list := strings.Join(keys[:min(len(keys), shownKeys)], ", ")
	if len(keys) > shownKeys {
		list += ", ..."
	}
	return fmt.Sprintf("no order for %s, from the same initial state (not certified): %s", counted(len(keys), "other key"), list)
}

// noteFailedWriter names the write whose value a read has returned, if all such writes are
// recorded as failed. The check skips them, so the witness never has one.
func (r *report) noteFailedWriter(read *history.Operation) {
	if read.Output.IsNil() {
		return
	}
	var line int32
	for _, op := range r.history.Operations {
		if op.Key != read.Key || op.Input != read.Output {
			continue
		}
		if op.Status != history.Fail {
			return
		}
		line = op.CallLine
	}
	if line != 0 {
		r.note("line %d has the value %s, but is recorded as failed: if that call timed out, record its outcome as unknown", line, read.Output)
	}
}
