package rsm_test

import (
	"bytes"
	"io"
	"math"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/rsm"
)

// repeater returns each command, and counts them and its open views.
type repeater struct{ applied, views int }

type repeaterView struct {
	*strings.Reader
	of *repeater
}

func (v repeaterView) Close() error { v.of.views--; return nil }

func (a *repeater) Apply(_ uint64, command string) string { a.applied++; return command }
func (a *repeater) Snapshot() io.WriterTo {
	a.views++
	return repeaterView{strings.NewReader("state"), a}
}

func (a *repeater) Restore(r io.Reader) error {
	_, err := io.Copy(io.Discard, r)
	return err
}

// abandoned returns a replica whose sessions 1, 3 and 5 were last used at the
// times 10, 20 and 30, and have a result of 1,000 bytes each.
func abandoned(t *testing.T, limits rsm.Limits) (*rsm.Replica, *repeater, func(rsm.Entry) rsm.Outcome) {
	app := &repeater{}
	r, err := rsm.NewReplica(app, limits)
	require.NoError(t, err)
	apply := func(e rsm.Entry) rsm.Outcome { return r.Apply(r.Applied()+1, string(e.AppendTo(nil))) }
	for now := uint64(10); now <= 30; now += 10 {
		apply(command(apply(rsm.Register{Now: now}).Session, 1, 0, now, strings.Repeat("x", 976)))
	}
	return r, app, apply
}

func TestReclaim(t *testing.T) {
	for name, test := range map[string]struct {
		keep        rsm.Retention
		limit       int
		outstanding uint64
		left        uint64
	}{
		"within the bound":   {rsm.Retention{Bytes: 3000}, 9, 1, 3000},
		"down to the bound":  {rsm.Retention{Bytes: 1999}, 9, 1, 1000},
		"only idle sessions": {rsm.Retention{Idle: 30}, 9, 1, 2000},
		"a limited number":   {rsm.Retention{}, 2, 1, 1000},
		"a huge window":      {rsm.Retention{}, 9, math.MaxInt64, 0},
		"no window":          {rsm.Retention{}, 9, math.MaxUint64, 3000},
	} {
		r, app, apply := abandoned(t, rsm.Limits{Sessions: 3, Outstanding: test.outstanding, Idle: 100})
		for _, e := range r.Reclaim(test.keep, 40, test.limit) {
			require.Equal(t, rsm.Crowded, apply(e).Kind, name)
		}
		require.Equal(t, test.left, r.ResultBytes(), name)
		require.Equal(t, test.left < 3000, apply(command(1, 1, 0, 40, "retry")).Kind == rsm.Freed, name)
		require.Equal(t, 3, app.applied, name)

		var image bytes.Buffer
		_, err := r.Snapshot().WriteTo(&image)
		require.NoError(t, err)
		require.NoError(t, r.Restore(&image))
		require.Equal(t, test.left, r.Clone(app).ResultBytes(), name)
		apply(rsm.Register{Now: 1000}) // all others expire
		require.Zero(t, r.ResultBytes(), name)
	}
}

func TestAViewIsClosedOnce(t *testing.T) {
	r, app, _ := abandoned(t, rsm.DefaultLimits)
	for _, w := range []io.Writer{io.Discard, &full{}} {
		s := r.Snapshot()
		_, _ = s.WriteTo(w)
		require.Zero(t, app.views)
		require.NoError(t, s.Close())
		require.Zero(t, app.views)
	}
	s := r.Snapshot()
	require.NoError(t, s.Close())
	require.Zero(t, app.views)
	_, err := s.WriteTo(io.Discard)
	require.ErrorContains(t, err, "closed before")
}

// selfClosing is a view written against release 20c9781, which closed none.
type selfClosing struct {
	rsm.StateMachine
	closed bool
}

func (v *selfClosing) Snapshot() io.WriterTo            { return v }
func (v *selfClosing) WriteTo(io.Writer) (int64, error) { return 0, v.Close() }
func (v *selfClosing) Close() error {
	if v.closed {
		return io.ErrClosedPipe
	}
	v.closed = true
	return nil
}

func TestAViewThatClosesItselfIsWritten(t *testing.T) {
	r, err := rsm.NewReplica(&selfClosing{}, rsm.DefaultLimits)
	require.NoError(t, err)
	_, err = r.Snapshot().WriteTo(io.Discard)
	require.NoError(t, err)
}

func TestCopySnapshot(t *testing.T) {
	r, _, _ := abandoned(t, rsm.DefaultLimits)
	var image, same, other bytes.Buffer
	_, err := r.Snapshot().WriteTo(&image)
	require.NoError(t, err)
	_, err = rsm.CopySnapshot(&same, bytes.NewReader(image.Bytes()), rsm.DefaultLimits)
	require.NoError(t, err)
	require.Equal(t, image.Bytes(), same.Bytes())

	small := rsm.Limits{Sessions: 1, Outstanding: 1, Idle: 1}
	_, err = rsm.CopySnapshot(io.Discard, bytes.NewReader(image.Bytes()[:image.Len()-1]), small)
	require.ErrorIs(t, err, rsm.ErrDamaged)
	_, err = rsm.CopySnapshot(&other, &image, small)
	require.NoError(t, err)
	r, err = rsm.NewReplica(&repeater{}, small)
	require.NoError(t, err)
	require.NoError(t, r.Restore(&other))
	require.Equal(t, uint64(6), r.Applied())
	require.Zero(t, r.Sessions().Len())
}
