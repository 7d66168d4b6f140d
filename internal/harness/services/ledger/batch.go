package ledger

import (
	"cmp"
	"context"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/replicated"
)

// probeBatch is the number of commands in the batch of a probe.
const probeBatch = 2

// withBatchProbe adds a probe for DoBatch. In half of the runs it is the first, and so
// the load of an overload.
func (w *full) withBatchProbe(others func() []service.Probe) func() []service.Probe {
	probe := service.Probe{Name: "DoBatch", Weight: probeBatch, Call: func(ctx context.Context, c *service.Client) error {
		if c.Local == nil { // the node is another process
			return w.send(ctx, c, w.newCommand(0, 0))
		}
		return w.doBatch(ctx, c, callerOf(c, 0), w.newCommands(0, probeBatch))
	}}
	if w.oneIn(2) {
		return func() []service.Probe { return append([]service.Probe{probe}, others()...) }
	}
	return func() []service.Probe { return append(others(), probe) }
}

func (w *full) newCommands(group, count int) (all []command) {
	for range count {
		all = append(all, w.newCommand(group, 0))
	}
	return all
}

// doBatch sends commands in one call, and checks each response. It returns the first error.
func (w *full) doBatch(ctx context.Context, c *service.Client, to replicated.BatchDoer, commands []command) (err error) {
	var encoded []string
	asTyped := w.ownApp() && commands[0].Padding < 16 && w.oneIn(4)
	versions := map[string]uint64{}
	for _, cmd := range commands {
		w.begin(c, cmd)
		if encoded = append(encoded, cmd.encode()); asTyped && len(commands) > probeBatch {
			versions[cmd.encode()] = w.drawVersion(cmd)
		}
	}
	var results []replicated.Result[string]
	c.Block(func() {
		if asTyped {
			results = doTypedBatch(ctx, to, versions, encoded)
		} else {
			results = to.DoBatch(ctx, encoded)
		}
	})
	for i, cmd := range commands {
		w.end(c, cmd, results[i].Value, results[i].Err)
		err = cmp.Or(err, results[i].Err)
	}
	return err
}

func doTypedBatch(ctx context.Context, to replicated.BatchDoer, versions map[string]uint64, encoded []string) (results []replicated.Result[string]) {
	t := typed
	t.Version = func(command []byte) uint64 { return versions[string(command)] }
	var commands [][]byte
	for _, e := range encoded {
		commands = append(commands, []byte(e))
	}
	for _, r := range t.DoBatch(ctx, to, commands) {
		value, err := untyped(r.Value, r.Err)
		results = append(results, replicated.Result[string]{Value: value, Err: err})
	}
	return results
}
