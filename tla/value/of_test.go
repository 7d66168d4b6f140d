package value_test

import (
	"errors"
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/tla/value"
)

type role bool

func (r *role) MarshalTLA() (value.Value, error) {
	if *r {
		return value.String("leader"), nil
	}
	return value.Value{}, errors.New("no role")
}

func (r *role) UnmarshalTLA(v value.Value) error {
	*r = v == value.String("leader")
	return nil
}

type header struct{ ID uint8 }

type server struct {
	header
	Term    int `tla:"currentTerm"`
	RMState map[value.ModelName]bool
	IDs     map[int]struct{}
	Peers   []string `tla:",set,model"`
	Log     [][]byte
	Role    role
	Next    *server
	Err     *string `tla:",omitzero"`
	Cache   float64 `tla:"-"`
}

func TestOfAndDecodeAreInverse(t *testing.T) {
	in := server{header: header{7}, Term: -2, RMState: map[value.ModelName]bool{"r": true}, IDs: map[int]struct{}{2: {}, 1: {}},
		Peers: []string{"p", "q"}, Log: [][]byte{[]byte("x")}, Role: true}
	want, err := value.Parse(`[id |-> 7, currentTerm |-> -2, rmState |-> (r :> TRUE), ids |-> {1, 2}, peers |-> {p, q},
		log |-> <<"x">>, role |-> "leader", next |-> Nil]`)
	require.NoError(t, err)
	got, err := value.Of(in)
	require.NoError(t, err)
	require.Equal(t, want.String(), got.String())
	var out server
	require.NoError(t, got.Decode(&out))
	require.Equal(t, in, out)
}

func TestOfErrors(t *testing.T) {
	cycle := map[string]any{}
	cycle["self"] = cycle
	for want, x := range map[string]any{
		`["a"][0]: TLA+ has no value for a float64`: map[string][]float64{"a": {1}},
		"above 2^63-1":                              uint64(math.MaxUint64),
		"if this is a cycle":                        cycle,
		"At: time.Time has no exported fields":      struct{ At time.Time }{},
		"Role: value_test.role.MarshalTLA: no role": server{},
		"two keys":   map[any]int{int8(1): 1, 1: 2},
		"zero Value": []value.Value{{}},
		"have the name id": struct {
			header
			ID int
		}{},
		"Votes: the set has 1 twice": struct {
			Votes []int `tla:",set"`
		}{[]int{1, 2, 1}},
		`unknown option "sets"`: struct {
			A []int `tla:",sets"`
		}{},
	} {
		_, err := value.Of(x)
		require.ErrorContains(t, err, want)
	}
	_, err := value.StateOf([]int{1})
	require.ErrorContains(t, err, "not a record")
}

func TestDecodeErrors(t *testing.T) {
	for _, c := range []struct {
		text   string
		target any
		want   string
	}{
		{"1", 0, "pass a pointer"},
		{"<<256>>", new([]int8), "[0]: 256 does not fit the Go type int8"},
		{"[id |-> -1]", new(header), "ID: -1 does not fit"},
		{"<<>>", new(header), "has no field id"},
		{"[id |-> 1, x |-> 2]", new(header), "has no field for x"},
		{"<<1>>", new([2]int), "1 elements do not fit"},
		{"{1}", new(map[int]bool), "does not fit"},
		{`{a, "a"}`, new(map[string]struct{}), "the same string"},
	} {
		v, err := value.Parse(c.text)
		require.NoError(t, err)
		require.ErrorContains(t, v.Decode(c.target), c.want)
	}
}
