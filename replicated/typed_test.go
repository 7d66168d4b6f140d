package replicated_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/undecoded"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
	"github.com/tenet-go/tenet/rsm"
)

type Booking struct{ Amount int }

var errOverdrawn = errors.New("overdrawn")

var bookings = replicated.Typed[Booking, int]{Errors: []error{errOverdrawn}}

// account has the state and the snapshots of adder.
type account struct{ adder }

func (a *account) Apply(_ uint64, command string) string {
	return bookings.Apply(command, func(b Booking) (int, error) {
		if a.State+b.Amount < 0 {
			return 0, fmt.Errorf("%w: the balance is %d", errOverdrawn, a.State)
		}
		a.State += b.Amount
		return a.State, nil
	})
}

func (a *account) Query(query string) string {
	return bookings.Apply(query, func(b Booking) (int, error) { return a.State + b.Amount, nil })
}

func ExampleTyped() {
	ctx := context.Background()
	node := startInMemory(ctx, new(account))
	defer func() { _ = node.Close(ctx) }()

	balance, err := bookings.Do(ctx, node, Booking{Amount: 5})
	fmt.Println(balance, err)
	_, err = bookings.Do(ctx, node, Booking{Amount: -8})
	fmt.Println(errors.Is(err, errOverdrawn), err)
	// Output:
	// 5 <nil>
	// true overdrawn: the balance is 5
}

func TestTypedCallsAtEveryCaller(t *testing.T) {
	app := func() rsm.StateMachine { return new(account) }
	replicatedtest.Run(t, replicatedtest.Config{Nodes: 1, App: app}, func(t *testing.T, c *replicatedtest.Cluster) {
		client, versioned := c.Dial(), bookings
		versioned.Version = func(b Booking) uint64 { return uint64(b.Amount / 100) }
		require.ErrorIs(t, c.Node(1).Lead(t.Context(), func(ctx context.Context, term *replicated.Term) error {
			for i, to := range []replicated.Doer{c.Node(1), client, term} {
				balance, err := versioned.Do(ctx, to, Booking{1})
				require.NoError(t, err)
				require.Equal(t, i+1, balance)
				_, err = versioned.Do(ctx, to, Booking{100})
				require.ErrorIs(t, err, replicated.ErrVersion)
				require.ErrorIs(t, err, replicated.ErrNotApplied)
				_, err = replicated.Typed[struct{ Amount, Fee int }, int]{}.Do(ctx, to, struct{ Amount, Fee int }{1, 1})
				require.ErrorIs(t, err, replicated.ErrUndecodable, "an unknown field is not ignored")
			}
			return io.EOF
		}), io.EOF)
		balance, err := bookings.Query(t.Context(), client, Booking{10})
		require.NoError(t, err)
		require.Equal(t, 13, balance)
	})
}

// direct passes commands to a function.
type direct struct {
	replicated.Doer
	apply func(string) string
}

func (d direct) Do(_ context.Context, command string) (string, error) { return d.apply(command), nil }

// decimal is a codec other than JSON.
type decimal struct{}

func (decimal) Encode(v float64) (string, error) { return fmt.Sprint(v), nil }
func (decimal) Decode(s string) (float64, error) { return strconv.ParseFloat(s, 64) }

func TestTypedErrors(t *testing.T) {
	finite := ownCodec[float64]{} // unlike the default, it refuses NaN
	typed := replicated.Typed[float64, float64]{Commands: finite, Results: finite, Errors: []error{errOverdrawn}}
	root := func(v float64) (float64, error) { return math.Sqrt(v), nil }
	failing := func(err error) func(string) string {
		return func(c string) string { return typed.Apply(c, func(float64) (float64, error) { return 0, err }) }
	}
	all := []error{replicated.ErrNotApplied, replicated.ErrUnknown, replicated.ErrUndecodable, errOverdrawn}
	for _, c := range []struct {
		command float64
		apply   func(string) string
		text    string
		is      []error
	}{
		{math.NaN(), nil, "cannot encode the command", all[:1]},
		{-1, func(c string) string { return typed.Apply(c, root) }, "could not encode it", all[1:2]},
		{1, func(c string) string { return typed.Apply(c+" 2", root) }, "cannot decode", []error{all[0], all[2]}},
		{1, strings.ToUpper, "expected a result of Typed.Apply", all[1:2]},
		{1, func(string) string { return "" }, "expected a result of Typed.Apply", all[1:2]},
		{1, func(string) string { return "=true" }, "cannot unmarshal", all[1:2]},
		{1, failing(fmt.Errorf("\"x\": %w", errOverdrawn)), `"x": overdrawn`, all[3:]},
		{1, failing(errors.New("overdrawn")), "overdrawn", nil},
		{1, failing(replicated.ErrUnknown), replicated.ErrUnknown.Error(), nil},
	} {
		_, err := typed.Do(t.Context(), direct{apply: c.apply}, c.command)
		require.ErrorContains(t, err, c.text)
		var is []error
		for _, target := range all {
			if errors.Is(err, target) {
				is = append(is, target)
			}
		}
		require.Equal(t, c.is, is, err)
	}
	typed.Commands, typed.Results = decimal{}, decimal{}
	result, err := typed.Do(t.Context(), direct{apply: func(c string) string { return typed.Apply(c, root) }}, math.Inf(1))
	require.NoError(t, err)
	require.True(t, math.IsInf(result, 1))
}

func TestTypedBatchStopsAtALocalFailure(t *testing.T) {
	errs := []error{nil, errOverdrawn, &replicated.RejectedError{Message: "no"}, nil, io.ErrShortWrite, nil}
	batch := make([]rsm.Call, len(errs))
	for i := range batch {
		batch[i] = rsm.Call{Index: uint64(i), Command: `{"Amount":7}`}
	}
	batch[3].Command = "{"
	require.ErrorIs(t, bookings.ApplyBatch(batch, func(index uint64, b Booking) (int, error) { return b.Amount, errs[index] }), io.ErrShortWrite)
	for i, want := range map[int]string{0: "=7", 1: `!"overdrawn"overdrawn`, 2: `!""no`, 3: "?", 5: ""} {
		require.Equal(t, want, undecoded.WithoutComplaint(batch[i].Result), "results are stored, so their format is fixed")
	}
}
