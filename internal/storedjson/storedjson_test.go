package storedjson_test

import (
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"math/big"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/storedjson"
)

// amount has only the methods of package json/v2, and they need a pointer.
type amount struct{ cents int }

func (a *amount) MarshalJSONTo(e *jsontext.Encoder) error {
	return jsonv2.MarshalEncode(e, a.cents)
}

func (a *amount) UnmarshalJSONFrom(d *jsontext.Decoder) error {
	return jsonv2.UnmarshalDecode(d, &a.cents)
}

// label appends its text, and has no MarshalText.
type label struct{ text string }

func (l *label) AppendText(b []byte) ([]byte, error) { return append(b, l.text...), nil }

func (l *label) UnmarshalText(text []byte) error {
	l.text = string(text)
	return nil
}

// oneWay needs no unmarshaler, since it writes an ordinary object.
type oneWay struct{ N int }

func (o *oneWay) MarshalJSONTo(e *jsontext.Encoder) error {
	return jsonv2.MarshalEncode(e, map[string]int{"N": o.N})
}

// pair stores its fields by value, so that their methods need a pointer to the pair.
type pair[A, B any] struct {
	A A
	B B
}

func requireRoundTrip[T any](t *testing.T, stored T) {
	t.Helper()
	text, err := storedjson.Marshal(stored)
	require.NoError(t, err)

	var read T
	require.NoError(t, json.Unmarshal(text, &read), "%s", text)
	require.Equal(t, stored, read)
}

func TestMarshalFindsTheNewerMethods(t *testing.T) {
	requireRoundTrip(t, pair[amount, int]{A: amount{cents: 7}})
	requireRoundTrip(t, pair[label, int]{A: label{text: "x"}})
	requireRoundTrip(t, pair[big.Int, oneWay]{A: *big.NewInt(7), B: oneWay{N: 1}})
}
