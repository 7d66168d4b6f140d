package codec

import (
	"errors"
	"fmt"
	"math"
	"reflect"
	"strconv"
	"strings"
	"time"
	"unsafe"

	"github.com/tenet-go/tenet/internal/syncmap"
)

// JSON has only the years 0 to 9999, and offsets in whole minutes. And its decoder takes
// an offset for the machine's zone if that has the same, which changes what AddDate
// and == return. The exact form of a time has none of these faults:
//
//	time/SECONDS/NANOSECONDS/ZONE
//
// The seconds count from 1970. The zone is "utc", an offset in seconds, or localPrefix and an offset.
const exactTimePrefix = "time/"

// localPrefix marks a time of a state that is in time.Local. A machine whose zone has another
// offset restores it with the written one. The time may be from a command of release 7, which
// that machine would have decoded with this offset too.
const localPrefix = "local:"

// fixedZonesMarker precedes the output of a marshaler in a state, if the value has a time
// in a fixed zone. Its unmarshaler could not keep that apart from the machine's zone.
const fixedZonesMarker = "@"

const secondsPerDay = 24 * 60 * 60

var timeType = reflect.TypeFor[time.Time]()

func offsetOf(t time.Time) int {
	_, offset := t.Zone()
	return offset
}

// fitsJSON reports whether JSON keeps the instant and the offset of a time.
func fitsJSON(t time.Time) bool {
	offset := offsetOf(t)
	return t.Year() >= 0 && t.Year() <= 9999 && offset%60 == 0 && -secondsPerDay < offset && offset < secondsPerDay
}

// exactTime returns the exact form of a time, with a zone as in that form.
func exactTime(t time.Time, zone string) string {
	return fmt.Sprintf("%s%d/%d/%s", exactTimePrefix, t.Unix(), t.Nanosecond(), zone)
}

// parseExactTime parses the exact form of a time, after its prefix.
func parseExactTime(text string) (_ time.Time, ok bool) {
	secondsText, rest, _ := strings.Cut(text, "/")
	nanosecondsText, zone, _ := strings.Cut(rest, "/")
	seconds, err := strconv.ParseInt(secondsText, 10, 64)
	if err != nil {
		return time.Time{}, false
	}
	nanoseconds, err := strconv.ParseInt(nanosecondsText, 10, 32)
	if err != nil || nanoseconds < 0 || nanoseconds >= int64(time.Second) {
		return time.Time{}, false
	}

	t := time.Unix(seconds, nanoseconds)
	if zone == "utc" {
		return t.UTC(), true
	}
	offsetText, isLocal := strings.CutPrefix(zone, localPrefix)
	offset, err := strconv.ParseInt(offsetText, 10, 32)
	if !isLocal || offsetOf(t) != int(offset) {
		t = t.In(fixedZone(int(offset)))
	}
	return t, err == nil
}

// fixedZones has the zone of each offset in whole minutes of less than a day. So it has
// fewer than 3,000 entries.
var fixedZones syncmap.Map

// fixedZone is time.FixedZone. It returns one pointer for each usual offset, because ==
// on times compares those pointers.
func fixedZone(offset int) *time.Location {
	if offset%60 != 0 || math.Abs(float64(offset)) >= secondsPerDay {
		return time.FixedZone("", offset)
	}
	zone, known := fixedZones.Load(offset)
	if !known {
		zone, _ = fixedZones.LoadOrStore(offset, time.FixedZone("", offset))
	}
	return zone.(*time.Location)
}

// appendTime appends a time of a state, so that a restored one is == to it.
func appendTime(b []byte, t time.Time) ([]byte, error) {
	if err := checkZone(t); err != nil {
		return b, err
	}
	switch t.Location() {
	case time.UTC:
		if fitsJSON(t) {
			return appendJSONTime(b, t), nil
		}
		return append(b, exactTime(t, "utc")...), nil
	case time.Local:
		return append(b, exactTime(t, localPrefix+strconv.Itoa(offsetOf(t)))...), nil
	default:
		return append(b, exactTime(t, strconv.Itoa(offsetOf(t)))...), nil
	}
}

// appendTimeForRelease7 appends a time of a state as that release does.
func appendTimeForRelease7(b []byte, t time.Time) ([]byte, error) {
	if err := checkZone(t); err != nil {
		return b, err
	}
	if !fitsJSON(t) {
		return b, errors.New("release 7 cannot store a time outside the years 0 to 9999, or with an offset " +
			`that is not in whole minutes: once all nodes are upgraded, run "tenet node finalize"`)
	}
	return appendJSONTime(b, t), nil
}

func appendJSONTime(b []byte, t time.Time) []byte {
	b = append(b, '"')
	b = t.AppendFormat(b, time.RFC3339Nano)
	return append(b, '"')
}

// checkZone refuses a zone with rules, which a restored time would lack. A command
// cannot carry one.
func checkZone(t time.Time) error {
	zone := t.Location()
	if zone != time.Local && zone.String() != "UTC" && zone.String() != "" {
		return fmt.Errorf("the time is in the zone %v, of which only the offset would be stored: store its UTC()", zone)
	}
	return nil
}

// hasFixedZone reports whether a value has a time that is neither in UTC nor local.
func (p *plan) hasFixedZone(v reflect.Value) (found bool) {
	p.readTimes(v, func(t time.Time) {
		found = found || t.Location() != time.UTC && t.Location() != time.Local
	})
	return found
}

// readTimes calls f for each time in the planned parts of a value.
func (p *plan) readTimes(v reflect.Value, f func(time.Time)) {
	if !p.showsTimes() {
		return
	}
	switch v.Kind() {
	case reflect.Pointer:
		if !v.IsNil() {
			p.elem.readTimes(v.Elem(), f)
		}
	case reflect.Slice, reflect.Array:
		for i := range v.Len() {
			p.elem.readTimes(v.Index(i), f)
		}
	case reflect.Map:
		for key, elem := range v.Seq2() {
			p.key.readTimes(key, f)
			p.elem.readTimes(elem, f)
		}
	default:
		if !v.CanAddr() {
			v = addressable(v)
		}
		if p.isTime {
			f(*timeAt(v))
		}
		for _, field := range p.fields {
			field.plan.readTimes(field.of(v), f)
		}
	}
}

// fixZones replaces the machine's zone by its offset in each time that was just decoded
// into an addressable value.
func (p *plan) fixZones(v reflect.Value) { p.fixZonesIn(v, false) }

// fixZonesIn is fixZones. isCustom means that the user's unmarshaler has made the value.
func (p *plan) fixZonesIn(v reflect.Value, isCustom bool) {
	if !p.showsTimes() {
		return
	}
	isCustom = isCustom || p.readsItself
	if p.isTime {
		fixZone(timeAt(v), isCustom)
		return
	}
	switch v.Kind() {
	case reflect.Pointer:
		if !v.IsNil() {
			p.elem.fixZonesIn(v.Elem(), isCustom)
		}
	case reflect.Slice, reflect.Array:
		for i := range v.Len() {
			p.elem.fixZonesIn(v.Index(i), isCustom)
		}
	case reflect.Map:
		for _, key := range v.MapKeys() {
			fixedKey := addressable(key)
			fixedElem := addressable(v.MapIndex(key))
			p.key.fixZonesIn(fixedKey, isCustom)
			p.elem.fixZonesIn(fixedElem, isCustom)
			v.SetMapIndex(key, reflect.Value{})
			v.SetMapIndex(fixedKey, fixedElem)
		}
	default:
		for _, field := range p.fields {
			field.plan.fixZonesIn(field.of(v), isCustom)
		}
	}
}

// isTime reports whether a type is time.Time, or is defined as one.
func isTime(t reflect.Type) bool { return t.Kind() == reflect.Struct && t.ConvertibleTo(timeType) }

// timeAt returns the address of a value whose type isTime.
func timeAt(v reflect.Value) *time.Time { return (*time.Time)(unsafe.Pointer(v.UnsafeAddr())) }

func fixZone(t *time.Time, isCustom bool) {
	zone := t.Location()
	if zone == time.UTC || zone != time.Local && zone.String() != "" {
		return // an unmarshaler has chosen any zone with a name
	}
	// An unmarshaler that calls time.Unix has not taken an offset for the machine's zone.
	if isCustom && offsetOf(*t) == 0 {
		return
	}
	*t = t.In(fixedZone(offsetOf(*t)))
}

// addressable returns a copy of a value, such as a map's element, that has an address.
func addressable(v reflect.Value) reflect.Value {
	copied := reflect.New(v.Type()).Elem()
	copied.Set(v)
	return copied
}
