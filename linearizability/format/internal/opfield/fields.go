package opfield

import (
	"math"

	"github.com/tenet-go/tenet/internal/table"
	"github.com/tenet-go/tenet/linearizability/history"
)

// Fields maps the names in an input to fields, and records what the last event
// had. The zero value uses Jepsen's names.
type Fields struct {
	// Renamed has the names that the user chose. Replaced is the set of fields
	// whose usual names they replace.
	Renamed  map[string]Field
	Replaced Field
	Clock    Clock

	// Seen is the set of fields of the last event, and Extra has its other keys.
	Seen  Field
	Extra []history.Value
}

// Of returns the field with the given name.
func (f *Fields) Of(name []byte) Field {
	if f.Replaced == 0 {
		return Of(name)
	}
	if field, ok := f.Renamed[string(name)]; ok {
		return field
	}
	return Of(name) &^ f.Replaced
}

// Clock converts the times of one input to nanoseconds. They are all dates or
// all numbers.
type Clock struct {
	// Layout is the format of dates. If it is empty, it is detected.
	Layout string
	// Unit is the number of nanoseconds per unit of a number. If it is zero,
	// the first number sets it: 1 for an integer, and otherwise see [UnitOf].
	Unit int64

	dates *table.Times
	// numbers is true after the first time that is a number.
	numbers bool
}

// UnitOf returns the unit of a time with a fraction: seconds, or a smaller unit
// if the time is too large for seconds since 1970.
func UnitOf(x float64) int64 {
	unit := int64(1e9)
	for unit > 1 && math.Abs(x)*float64(unit) > 4e18 {
		unit /= 1000
	}
	return unit
}

// Time returns v in nanoseconds, or the reason why it is not a time.
func (c *Clock) Time(v history.Value) (nanos int64, wrong string) {
	n, isInt := v.Int()
	x, isFloat := v.Float()
	switch {
	case v.IsNil():
		return 0, "the time is missing"
	case c.dates == nil && isInt:
		c.numbers, c.Unit = true, max(c.Unit, 1)
		if c.Unit == 1 || n*c.Unit/c.Unit == n {
			return n * c.Unit, ""
		}
	case c.dates == nil && isFloat:
		if c.numbers = true; c.Unit == 0 {
			c.Unit = UnitOf(x)
		}
		if x *= float64(c.Unit); math.Abs(x) < math.MaxInt64 {
			return int64(math.Round(x)), ""
		}
	case !c.numbers:
		if _, inner, tagged := v.Tag(); tagged { // #inst
			v = inner
		}
		if v.Kind() == history.KindString {
			return c.date(v)
		}
	}
	return 0, "expected a 64-bit number or a date, the same kind throughout, not the " + v.Kind().String() + " " + Short(v)
}

func (c *Clock) date(v history.Value) (nanos int64, wrong string) {
	text, _ := v.Text()
	if n, ok := Decimal(text); ok && c.dates == nil && c.Layout == "" { // JSON from protobuf quotes 64-bit integers
		return n * max(c.Unit, 1), ""
	}
	if c.dates == nil {
		c.dates = &table.Times{Format: c.Layout}
	}
	at, err := c.dates.Parse(text)
	switch {
	case err != nil:
		return 0, err.Error()
	case at.Year() == 0: // a layout without a date
		at = at.AddDate(1970, 0, 0)
	case at.Year() < 1700 || at.Year() > 2200:
		return 0, "expected a year from 1700 to 2200, not " + Short(v)
	}
	return at.UnixNano(), ""
}
