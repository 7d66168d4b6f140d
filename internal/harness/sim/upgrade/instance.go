package upgrade

import (
	"bytes"
	"errors"
	"fmt"
	"hash/maphash"
	"io"
	"runtime/debug"
	"strings"

	"github.com/tenet-go/tenet/internal/harness/services/ledger"
	"github.com/tenet-go/tenet/internal/typedresult"
	"github.com/tenet-go/tenet/internal/undecoded"
	"github.com/tenet-go/tenet/rsm"
)

// instance is an application of one build. Its methods call the user's code.
type instance struct {
	build build
	app   rsm.StateMachine
	state func(rsm.StateMachine) string
}

func (p *Pair) newInstance(b build) instance {
	return instance{build: b, app: p.app(b).New(), state: p.app(b).State}
}

// outcome is what an instance shows after a command, or after Restore.
type outcome struct {
	result string
	// complaint is the decoder's, if the command was undecodable.
	complaint string
	// state is empty in a reference, which would otherwise keep each state of a run.
	state string
	hash  uint64
}

// equal compares the results as nodes do.
func (o outcome) equal(other outcome) bool {
	return typedresult.Equal(o.result, other.result) && o.hash == other.hash
}

var hashSeed = maphash.MakeSeed()

// apply returns an outcome without the state.
func (in instance) apply(e entry) (o outcome, _ *finding) {
	if view := rsm.LogViewOf(in.app); view != nil {
		view.SetLogView(e.index, e.version, e.time)
	}
	var result string
	if err := guard(func() { result = ledger.ApplyAsViewed(in.app, e.index, e.command) }); err != nil {
		return o, found(noPanic, "%v fails on %v: %v", in.build, e, err)
	}
	o.result = undecoded.WithoutComplaint(result)
	o.complaint, _ = undecoded.Complaint(result)
	return o, nil
}

// describe adds the current state to an outcome.
func (in instance) describe(o outcome) outcome {
	o.state = in.state(in.app)
	o.hash = maphash.String(hashSeed, o.state)
	return o
}

func (in instance) writeSnapshot(w io.Writer) error {
	snapshot := in.app.Snapshot()
	if snapshot == nil {
		return errors.New("its Snapshot returns nil, expected an io.WriterTo")
	}
	_, err := snapshot.WriteTo(w)
	if c, ok := snapshot.(io.Closer); ok {
		err = errors.Join(err, c.Close())
	}
	return err
}

// restore fails where a node would: also if the application leaves a part unread.
func (in instance) restore(snapshot *bytes.Reader) (err error) {
	if failure := guard(func() { err = in.app.Restore(snapshot) }); failure != nil {
		return failure
	}
	if err == nil && snapshot.Len() > 0 {
		return fmt.Errorf("its Restore leaves %d bytes unread", snapshot.Len())
	}
	return err
}

// guard returns a panic of f as an error, so that the report can name its stage.
func guard(f func()) (err error) {
	defer func() {
		if value := recover(); value != nil {
			// The frames of the simulator say nothing to a user.
			_, stack, _ := strings.Cut(string(debug.Stack()), "\npanic(")
			stack, _, _ = strings.Cut(stack, "\ngithub.com/tenet-go/tenet/internal/harness/")
			err = fmt.Errorf("panic: %v\npanic(%s", value, stack)
		}
	}()
	f()
	return nil
}
