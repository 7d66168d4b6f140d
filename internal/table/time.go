package table

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Times parses the times of one column: all dates or all numbers. Dates without
// a zone are in UTC. Numbers count from the Unix epoch, exactly to the
// nanosecond. Without a unit they are seconds, or Unix times in the unit (ms,
// µs, ns) that the size of the first number implies.
type Times struct {
	// Format is a layout of package time, or a unit: ns, us, ms, s, m, h or d.
	// If it is empty, the first time determines it.
	Format string
	// Numbers parses times that are numbers.
	Numbers
	// MixedZones accepts a column in which only some dates have a zone.
	MixedZones bool

	unit    time.Duration // from Format, the column name, or the first time
	guessed bool          // whether the unit is from the first time
	layouts []string      // the last one that matched is first
	zone    string        // of the first date; "" if it has none
}

// Times returns a parser for a column, given the user's Format and Decimal. It
// takes the unit from a column name such as "time_ms".
func (r *Reader) Times(column int, t Times) *Times {
	t.Numbers = *r.Numbers(column, t.Decimal)
	if column < len(r.Header) && len(r.Sample) > 0 && IsNumber(r.Sample[0].Cell(column)) && t.Format == "" {
		t.unit = Unit(r.Header[column])
	}
	return &t
}

var (
	units = map[string]time.Duration{
		"ns": time.Nanosecond, "us": time.Microsecond, "µs": time.Microsecond, "ms": time.Millisecond,
		"s": time.Second, "m": time.Minute, "h": time.Hour, "d": 24 * time.Hour,
	}
	unitNames = map[string]string{
		"nanosecond": "ns", "nano": "ns", "microsecond": "us", "micro": "us", "millisecond": "ms", "milli": "ms",
		"second": "s", "sec": "s", "minute": "m", "min": "m", "hour": "h", "day": "d",
	}
	unitInName = regexp.MustCompile(`^(?:(?:timestamp|time|elapsed|epoch|unix|arrival|received|start|end|ts|t)[ _(\[]+)*([a-zµ]+)[)\]]?$`)
)

// Unit returns the unit in a column name such as "minute" or "time (ms)", or 0.
func Unit(name string) time.Duration {
	found := unitInName.FindStringSubmatch(strings.ToLower(name))
	if found == nil {
		return 0
	}
	return cmp.Or(units[found[1]], units[unitNames[strings.TrimSuffix(found[1], "s")]])
}

// Parse parses a time. An error begins with the quoted text.
func (t *Times) Parse(text string) (time.Time, error) {
	text = strings.TrimSpace(text)
	t.unit = cmp.Or(t.unit, units[t.Format])
	if t.unit > 0 || t.Format == "" && t.layouts == nil && IsNumber(text) {
		return t.number(text)
	}
	return t.date(text)
}

// HasZone reports whether the dates so far have a time zone.
func (t *Times) HasZone() bool { return t.zone != "" }

// layouts returns the unambiguous date formats. 01/02/2026 is not among them.
func layouts() (all []string) {
	for _, date := range []string{"2006-1-2", "2006/1/2", "2.1.2006", "2 Jan 2006", "2-Jan-2006", "Jan 2, 2006", "2 January 2006", "January 2, 2006"} {
		for _, clock := range []string{" 15:04:05", "T15:04:05", " 15:04", "T15:04", " 3:04:05 PM", " 3:04 PM", ""} {
			for _, zone := range []string{"", "Z07:00", "Z0700", "Z07", " Z07:00", " Z0700", " UTC", " -0700 MST"} {
				all = append(all, date+clock+zone)
			}
		}
	}
	return append(all, "20060102T150405Z0700", "20060102T150405")
}

func (t *Times) date(text string) (at time.Time, err error) {
	first := t.layouts == nil
	if first {
		if t.layouts = []string{t.Format}; t.Format == "" {
			t.layouts = layouts()
		}
	}
	found := slices.IndexFunc(t.layouts, func(layout string) bool {
		at, err = time.ParseInLocation(layout, text, time.UTC)
		return err == nil
	})
	switch {
	case found < 0 && t.Format != "":
		return at, fmt.Errorf("%.40q: expected the format %q", text, t.Format)
	case found < 0:
		return at, fmt.Errorf(`%.40q: expected a time such as 2026-03-01 12:00:00, or a Go layout such as --time-format "2/1/2006 15:04"`, text)
	}
	layout, zone := t.layouts[found], ""
	t.layouts[0], t.layouts[found] = layout, t.layouts[0]
	if strings.Contains(layout, "07") || strings.Contains(layout, "UTC") {
		zone = "offset"
	} else if strings.Contains(layout, "MST") {
		zone, _ = at.Zone() // without an offset, package time treats any zone as UTC
	}
	switch {
	case first:
		t.zone = zone
	case zone != t.zone && t.Format != "":
		return at, fmt.Errorf("%.40q: expected the zone %s in all rows, or offsets such as -05:00", text, t.zone)
	case zone != t.zone && !t.MixedZones:
		return at, fmt.Errorf("%.40q: expected a time zone in all rows or in none", text)
	}
	return at, nil
}

// maxSeconds is about the year 5000. Larger Unix times are in a smaller unit.
const maxSeconds = 1e11

func unitBySize(x float64) (unit time.Duration) {
	for unit = time.Second; x > maxSeconds && unit > 1; x /= 1000 {
		unit /= 1000
	}
	return unit
}

func (t *Times) number(text string) (time.Time, error) {
	s, err := t.normalize(text)
	if err != nil {
		return time.Time{}, err
	}
	x, _ := strconv.ParseFloat(s, 64)
	if t.unit == 0 {
		if x > 30_000 && x < 60_000 {
			return time.Time{}, fmt.Errorf("%q may be a spreadsheet date: use --time-format d for days, or s for seconds", text)
		}
		if layout := "20060102150405"[:min(len(text), 14)]; len(text) >= 8 && len(text)%2 == 0 {
			if at, err := time.Parse(layout, text); err == nil && at.Year() >= 1990 && at.Year() < 2100 {
				return time.Time{}, fmt.Errorf("%q may be a date: use --time-format %s, or s for seconds", text, layout)
			}
		}
		t.unit, t.guessed = unitBySize(x), true
	}
	if math.Abs(x)*t.unit.Seconds() > maxSeconds || t.guessed && unitBySize(x) != t.unit {
		return time.Time{}, fmt.Errorf("%.40q: expected a number in units of %v, like the others; --time-format sets the unit", text, t.unit)
	}
	// A float64 cannot hold a Unix time in nanoseconds, so parse the parts.
	digits, decimals, _ := strings.Cut(s, ".")
	whole, err := strconv.ParseInt(digits, 10, 64)
	fraction, fractionErr := strconv.ParseFloat("0."+decimals, 64)
	if fraction = math.Copysign(fraction, x); err != nil || fractionErr != nil || strings.ContainsAny(decimals, "eE") {
		whole, fraction = 0, x
	}
	seconds, nanos := whole*int64(t.unit/time.Second), int64(0)
	if perSecond := int64(time.Second / t.unit); perSecond > 1 {
		seconds, nanos = whole/perSecond, whole%perSecond*int64(t.unit)
	}
	more, rest := math.Modf(fraction * t.unit.Seconds())
	return time.Unix(seconds+int64(more), nanos+int64(math.Round(rest*1e9))).UTC(), nil
}
