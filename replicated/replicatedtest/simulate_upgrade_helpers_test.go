//go:build extended

package replicatedtest_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

// booking is the command of the first build of a depot. Nothing reads Trace.
type booking struct {
	Item  string
	Count int
	Trace string
}

// rushBooking is the command of a later build.
type rushBooking struct {
	booking
	Rush bool `json:",omitzero"`
}

// books are the state of a depot. No result shows Sold or Rushed.
type books struct {
	Stock  map[string]int `json:",omitempty"`
	Sold   int            `json:",omitzero"`
	Rushed int            `json:",omitzero"`
}

// depot is an application whose builds differ in their fields. newDepot has those of
// the first build.
type depot struct {
	books
	name, soldOut string
	version       uint64
	overbooks     bool
	// decode decodes a command, and passes it to f.
	decode func(command string, f func(rushBooking) (int, error)) string
	write  func(books) string
	read   func(snapshot string, to *books) error
}

func newDepot() *depot {
	return &depot{
		name: "depot", soldOut: "sold out",
		decode: decoder(nil, func(b booking) rushBooking { return rushBooking{booking: b} }),
		write:  func(b books) string { return asJSON(b) },
		read:   readBooks,
	}
}

// decoder returns the decode function of a build whose commands have the type C.
func decoder[C any](codec replicated.Codec[C], convert func(C) rushBooking) func(string, func(rushBooking) (int, error)) string {
	return func(command string, f func(rushBooking) (int, error)) string {
		return replicated.Typed[C, int]{Commands: codec}.Apply(command, func(c C) (int, error) { return f(convert(c)) })
	}
}

func readBooks(snapshot string, to *books) error {
	*to = books{}
	return json.Unmarshal([]byte(snapshot), to)
}

func (d *depot) Apply(_ uint64, command string) string {
	return d.decode(command, func(b rushBooking) (int, error) {
		if d.Stock[b.Item]+b.Count < 0 && !d.overbooks {
			return 0, errors.New(d.soldOut)
		}
		if d.Stock == nil {
			d.Stock = map[string]int{}
		}
		d.Stock[b.Item] += b.Count
		d.Sold -= min(b.Count, 0)
		if b.Rush {
			d.Rushed++
		}
		return d.Stock[b.Item], nil
	})
}

func (d *depot) Snapshot() io.WriterTo      { return strings.NewReader(d.write(d.books)) }
func (d *depot) ApplicationName() string    { return d.name }
func (d *depot) ApplicationVersion() uint64 { return d.version }

func (d *depot) Restore(r io.Reader) error {
	snapshot, err := io.ReadAll(r)
	if err != nil {
		return err
	}
	return d.read(string(snapshot), &d.books)
}

func drawBooking(r *rand.Rand) booking {
	return booking{Item: []string{"lamp", "sofa"}[r.IntN(2)], Count: r.IntN(7) - 3, Trace: "abc"}
}

type depotUpgrade = replicatedtest.Upgrade[*depot, *depot]

// change is how a new build and its test differ from the first build.
type change struct {
	build []func(*depot)
	test  func(*depotUpgrade)
}

func building(steps ...func(*depot)) change { return change{build: steps} }

func (c change) with(test ...func(*depotUpgrade)) change {
	c.test = func(u *depotUpgrade) {
		for _, f := range test {
			f(u)
		}
	}
	return c
}

func (c change) upgrade() depotUpgrade {
	state := func(d *depot) string { return asJSON(d.books) }
	u := depotUpgrade{
		Old: newDepot,
		New: func() *depot {
			d := newDepot()
			for _, step := range c.build {
				step(d)
			}
			return d
		},
		OldCommand: func(r *rand.Rand) string { return asJSON(drawBooking(r)) },
		OldState:   state,
		NewState:   state,
	}
	if c.test != nil {
		c.test(&u)
	}
	return u
}

// The following are parts of changes.

func knowsRush(d *depot) { d.decode = decoder(nil, func(b rushBooking) rushBooking { return b }) }
func version1(d *depot)  { d.version = 1 }

func noRollback(u *depotUpgrade) { u.NoRollback = true }
func noRolling(u *depotUpgrade)  { u.NoRolling = true }

// sendsRush lets new clients set Rush, for which they require a version.
func sendsRush(version uint64) func(*depotUpgrade) {
	return func(u *depotUpgrade) {
		u.NewCommand = func(r *rand.Rand) (string, uint64) {
			b := rushBooking{drawBooking(r), r.IntN(4) > 0}
			if b.Rush {
				return asJSON(b), version
			}
			return asJSON(b), 0
		}
	}
}

// secondFormat writes snapshots that the first build refuses, if the condition holds.
// It reads both formats.
func secondFormat(condition func(books) bool) func(*depot) {
	const prefix = "format 2: "
	return func(d *depot) {
		d.write = func(b books) string {
			if condition(b) {
				return prefix + asJSON(b)
			}
			return asJSON(b)
		}
		d.read = func(snapshot string, to *books) error { return readBooks(strings.TrimPrefix(snapshot, prefix), to) }
	}
}

func always(books) bool { return true }

// renamesSold writes snapshots in which the first build finds no Sold. It reads both formats.
func renamesSold(d *depot) {
	d.write = func(b books) string { return strings.Replace(asJSON(b), "Sold", "Sales", 1) }
	d.read = func(snapshot string, to *books) error {
		return readBooks(strings.Replace(snapshot, "Sales", "Sold", 1), to)
	}
}

// lenient is a codec that ignores unknown fields.
type lenient[C any] struct{}

func (lenient[C]) Encode(c C) (string, error) { return asJSON(c), nil }

func (lenient[C]) Decode(text string) (c C, _ error) {
	err := json.Unmarshal([]byte(text), &c)
	return c, err
}

type untraced struct {
	Item  string
	Count int
}

func (u untraced) booking() rushBooking {
	return rushBooking{booking: booking{Item: u.Item, Count: u.Count}}
}

// recording is a test that records its failure and its log.
type recording struct {
	failing
	log string
}

func (r *recording) Logf(format string, args ...any) { r.log += fmt.Sprintf(format+"\n", args...) }

func recorded(t *testing.T, f func(testing.TB)) *recording {
	r, done := &recording{failing: failing{TB: t}}, make(chan struct{})
	go func() {
		defer close(done)
		f(r)
	}()
	<-done
	return r
}

func tryUpgrade(t *testing.T, u depotUpgrade) *recording {
	return recorded(t, func(t testing.TB) { replicatedtest.SimulateUpgrade(t, u) })
}
