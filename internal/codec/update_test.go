package codec_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/codec"
)

// The types of an earlier build.
type (
	item struct {
		Name  string
		Count int `json:",omitzero"`
	}
	cart struct {
		Owner string          `json:",omitzero"`
		Main  *item           `json:",omitzero"`
		Gift  item            `json:",omitzero"`
		Items []item          `json:",omitzero"`
		Saved map[string]item `json:",omitzero"`
		Extra any             `json:",omitzero"`
	}
)

func update[T any](t *testing.T, change func(*T), stored ...string) (string, error) {
	t.Helper()
	value, err := codec.Decode[T](stored[0], codec.Stored)
	require.NoError(t, err)
	change(&value)
	return codec.EncodeUpdate(value, stored...)
}

func TestAnUpdateKeepsWhatItDidNotRead(t *testing.T) {
	setOwner := func(c *cart) { c.Owner = "bob" }
	const two = `{"Items":[{"Name":"a","Gift":true},{"Name":"b"}]}`
	for name, c := range map[string]struct {
		stored string
		change func(*cart)
		want   string
	}{
		"nothing unknown":       {`{"Owner":"ann"}`, setOwner, `{"Owner":"bob"}`},
		"a field":               {`{"Banned":true,"Owner":"ann"}`, setOwner, `{"Owner":"bob","Banned":true}`},
		"a cleared field":       {`{"Owner":"ann","Banned":true}`, func(c *cart) { c.Owner = "" }, `{"Banned":true}`},
		"another case":          {`{"owner":"ann","x":1}`, func(c *cart) { c.Owner = "" }, `{"x":1}`},
		"white space":           {`{ "Owner": "ann", "x": [ 1 ] }`, setOwner, `{"Owner":"bob","x":[ 1 ]}`},
		"a nested field":        {`{"main":{"Name":"a","x":1}}`, func(c *cart) { c.Main.Count++ }, `{"Main":{"Name":"a","Count":1,"x":1}}`},
		"a removed struct":      {`{"Main":{"Name":"a","x":1}}`, func(c *cart) { c.Main = nil }, `{}`},
		"a large integer":       {`{"Extra":9007199254740993}`, setOwner, `{"Owner":"bob","Extra":9007199254740993}`},
		"a deleted key":         {`{"Saved":{"a":{"Name":"a","x":1},"b":{"Name":"b","x":2}}}`, func(c *cart) { delete(c.Saved, "a") }, `{"Saved":{"b":{"Name":"b","x":2}}}`},
		"a moved element":       {two, func(c *cart) { slices.Reverse(c.Items) }, `{"Items":[{"Name":"b"},{"Name":"a","Gift":true}]}`},
		"a removed element":     {two, func(c *cart) { c.Items = c.Items[1:] }, `{"Items":[{"Name":"b"}]}`},
		"a new element":         {two, func(c *cart) { c.Items = slices.Insert(c.Items, 0, item{Name: "c"}) }, `{"Items":[{"Name":"c"},{"Name":"a","Gift":true},{"Name":"b"}]}`},
		"another's change":      {two, func(c *cart) { c.Items[1].Count++ }, `{"Items":[{"Name":"a","Gift":true},{"Name":"b","Count":1}]}`},
		"a zero field":          {`{"Items":[{"Name":"a","Gift":false}]}`, func(c *cart) { c.Items[0].Count++ }, `{"Items":[{"Name":"a","Count":1,"Gift":false}]}`},
		"a zero time":           {`{"Items":[{"Name":"a","At":"0001-01-01T00:00:00Z"}]}`, func(c *cart) { c.Items[0].Name = "b" }, `{"Items":[{"Name":"b","At":"0001-01-01T00:00:00Z"}]}`},
		"an omitted struct":     {`{"Gift":{"x":1}}`, func(c *cart) { c.Gift.Name = "a" }, `{"Gift":{"Name":"a","x":1}}`},
		"a cleared struct":      {`{"Gift":{"Name":"a","x":1}}`, func(c *cart) { c.Gift.Name = "" }, `{"Gift":{"x":1}}`},
		"a key like a struct":   {`{"Saved":{"Gift":{"Name":"a","x":1}}}`, func(c *cart) { clear(c.Saved) }, `{"Saved":{}}`},
		"an edit and a new key": {`{"Saved":{"a":{"Name":"a","x":1}}}`, func(c *cart) { c.Saved["a"], c.Saved["b"] = item{"a", 1}, item{} }, `{"Saved":{"a":{"Name":"a","Count":1,"x":1},"b":{"Name":""}}}`},
		"a binary string":       {`{"Owner":"ann","x":1}`, func(c *cart) { c.Owner = "\xff" }, `%tenet-exact%{"Owner":"base64:/w==","x":1}`},
		"a binary unknown":      {`%tenet-exact%{"x":"base64:/w=="}`, setOwner, `%tenet-exact%{"Owner":"bob","x":"base64:/w=="}`},
		"no longer binary":      {`%tenet-exact%{"Owner":"base64:/w=="}`, setOwner, `{"Owner":"bob"}`},
	} {
		t.Run(name, func(t *testing.T) {
			text, err := update(t, c.change, c.stored)
			require.NoError(t, err)
			require.Equal(t, c.want, text)
		})
	}
}

func TestAnUpdateDoesNotGuessWhereAFieldBelongs(t *testing.T) {
	for name, c := range map[string]struct {
		stored string
		change func(*cart)
	}{
		"a changed element": {`{"Items":[{"Name":"a","Gift":true}]}`, func(c *cart) { c.Items[0].Name = "b" }},
		"one of two twins":  {`{"Items":[{"Name":"a"},{"Name":"a","Gift":true}]}`, func(c *cart) { c.Items = c.Items[1:] }},
		"the other twin":    {`{"Items":[{"Name":"a","Gift":true},{"Name":"a"}]}`, func(c *cart) { c.Items = c.Items[1:] }},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := update(t, c.change, c.stored)
			require.ErrorContains(t, err, "codec_test.cart.Items[")
			require.ErrorContains(t, err, `the stored field "Gift"`)
		})
	}
}

// renamed prefers the former name of its field.
type renamed struct{ Name string }

func (r *renamed) UnmarshalJSON(text []byte) error {
	var both struct{ Name, Former string }
	err := json.Unmarshal(text, &both)
	r.Name = both.Name
	if both.Former != "" {
		r.Name = both.Former
	}
	return err
}

func TestAnUpdateDropsAFieldThatAnUnmarshalerHasRead(t *testing.T) {
	text, err := update(t, func(r *renamed) { r.Name = "bob" }, `{"Former":"ann","x":1}`)
	require.NoError(t, err)
	require.JSONEq(t, `{"Name":"bob","x":1}`, text)
}

func TestTheRemedyForAValueThatCannotBeUpdated(t *testing.T) {
	var many strings.Builder
	for i := range 300 {
		fmt.Fprintf(&many, `"x%d":1,`, i)
	}
	rename := func(r *renamed) { r.Name = "bob" }
	_, err := update(t, rename, `{`+many.String()+`"Former":"ann"}`)
	require.ErrorContains(t, err, "does not write: replace the whole value")

	whole, err := codec.Encode(renamed{Name: "ann"}, codec.Stored)
	require.NoError(t, err)
	_, err = update(t, rename, whole)
	require.NoError(t, err)
}

func TestAnUpdateDoesNotTurnAnUnknownStringIntoBytes(t *testing.T) {
	_, err := update(t, func(c *cart) { c.Owner = "b\xf6b" }, `{"x":"base64:YQ=="}`)
	require.ErrorContains(t, err, "a build whose type has all its fields")
}

func TestAnUpdateDoesNotGiveAFieldToAnotherObject(t *testing.T) {
	const saved = `{"Saved":{"a":{"Name":"a","Paid":5},"b":{"Name":"b"}}}`
	for name, c := range map[string]struct {
		stored string
		change func(*cart)
	}{
		"a renamed key":          {saved, func(c *cart) { c.Saved["c"] = c.Saved["a"]; delete(c.Saved, "a") }},
		"swapped keys":           {saved, func(c *cart) { c.Saved["a"], c.Saved["b"] = c.Saved["b"], c.Saved["a"] }},
		"a successor":            {saved, func(c *cart) { c.Saved["a"] = c.Saved["b"]; delete(c.Saved, "b") }},
		"from a map to a list":   {saved, func(c *cart) { c.Items = []item{c.Saved["a"]}; delete(c.Saved, "a") }},
		"moved and edited":       {`{"Items":[{"Name":"a","Paid":5}]}`, func(c *cart) { c.Main = &item{"a", 1}; c.Items = nil }},
		"between two structs":    {`{"Gift":{"Name":"a","Paid":5}}`, func(c *cart) { c.Main = new(c.Gift); c.Gift = item{} }},
		"into an occupied place": {`{"Main":{"Name":"a","Paid":5},"Gift":{"Name":"b"}}`, func(c *cart) { c.Gift = *c.Main; c.Main = nil }},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := update(t, c.change, c.stored)
			require.ErrorContains(t, err, `the stored field "Paid"`)
		})
	}
}

// No build has the field any more, and a register has no Put.
func TestABuildWithTheFieldCanRemoveIt(t *testing.T) {
	type withNote struct {
		Items []struct {
			Name string
			Note json.RawMessage `json:",omitzero"`
		}
	}
	const stored = `{"Items":[{"Name":"a","Note":"old"}]}`
	edit := func(c *cart) { c.Items[0].Count++ }
	_, err := update(t, edit, stored)
	require.ErrorContains(t, err, "update the value with a build whose type has that field")

	cleared, err := update(t, func(c *withNote) { c.Items[0].Note = nil }, stored)
	require.NoError(t, err)
	text, err := update(t, edit, cleared)
	require.NoError(t, err)
	require.JSONEq(t, `{"Items":[{"Name":"a","Count":1}]}`, text)
}

func TestAnUpdateOfConcurrentValues(t *testing.T) {
	setOwner := func(c *cart) { c.Owner = "bob" }
	text, err := update(t, setOwner, `{"x":1,"z":3}`, `{"y":2,"z":3}`)
	require.NoError(t, err)
	require.JSONEq(t, `{"Owner":"bob","x":1,"y":2,"z":3}`, text)

	_, err = update(t, setOwner, `{"x":1}`, `{"x":2}`)
	require.ErrorContains(t, err, "concurrent writes differ in a field that the type lacks")
}
