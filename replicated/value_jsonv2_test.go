package replicated_test

import (
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"strings"
	"testing"
)

// hundreds has only the marshalers of package json/v2. It writes 700 as 7.
type hundreds int

func (h hundreds) MarshalJSONTo(e *jsontext.Encoder) error {
	return jsonv2.MarshalEncode(e, int(h)/100)
}

func (h *hundreds) UnmarshalJSONFrom(d *jsontext.Decoder) error {
	var n int
	err := jsonv2.UnmarshalDecode(d, &n)
	*h = hundreds(100 * n)
	return err
}

// hashtag appends its text, and has no MarshalText.
type hashtag string

func (h hashtag) AppendText(b []byte) ([]byte, error) { return append(b, "#"+h...), nil }

func (h *hashtag) UnmarshalText(text []byte) error {
	*h = hashtag(strings.TrimPrefix(string(text), "#"))
	return nil
}

// Otherwise a Value would misread the snapshots of an application that used encoding/json.
func TestValueCallsTheNewerMarshalers(t *testing.T) {
	assertKept(t, oneField[hundreds]{700}, `{"F":7}`)
	assertKept(t, oneField[hashtag]{"go"}, `{"F":"#go"}`)
}
