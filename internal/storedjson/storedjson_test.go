//go:build goexperiment.jsonv2

package storedjson_test

import (
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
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

func TestMarshalFindsTheMethodsOfJSONV2(t *testing.T) {
	type account struct{ Balance amount }
	stored := account{Balance: amount{cents: 7}}

	text, err := storedjson.Marshal(stored)
	require.NoError(t, err)

	var read account
	require.NoError(t, json.Unmarshal(text, &read), "%s", text)
	require.Equal(t, stored, read)
}
