package catalog

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// maxListedIDs is the size up to which an idSet is stored as a list of numbers. A larger
// one has ranges such as "7-9000". Release 3 cannot decode these, so it refuses
// the data directory, and revives no group.
const maxListedIDs = 4096

// idSet is a set of group IDs, as ascending ranges with gaps between them.
type idSet []idRange

type idRange struct{ first, last uint64 }

func (s idSet) contains(id uint64) bool {
	i, _ := slices.BinarySearchFunc(s, id, func(r idRange, id uint64) int { return cmp.Compare(r.last, id) })
	return i < len(s) && s[i].first <= id
}

// with returns a copy of s that also has these ranges.
func (s idSet) with(ranges []idRange) (union idSet) {
	all := slices.Concat(s, ranges)
	slices.SortFunc(all, func(a, b idRange) int { return cmp.Compare(a.first, b.first) })
	for _, r := range all {
		end := len(union) - 1
		if end >= 0 && union[end].touches(r) {
			union[end].last = max(union[end].last, r.last)
		} else {
			union = append(union, r)
		}
	}
	return union
}

// touches reports whether a range that begins no earlier overlaps r, or follows it
// without a gap.
func (r idRange) touches(next idRange) bool {
	// The cases are separate because r.last+1 may overflow.
	return next.first <= r.last || next.first == r.last+1
}

// MarshalJSON implements json.Marshaler.
func (s idSet) MarshalJSON() ([]byte, error) {
	var ids []uint64
	for _, r := range s {
		if r.last-r.first >= uint64(maxListedIDs-len(ids)) {
			return json.Marshal([]idRange(s))
		}
		for i := range r.last - r.first + 1 {
			ids = append(ids, r.first+i)
		}
	}
	return json.Marshal(ids)
}

// UnmarshalJSON implements json.Unmarshaler. It accepts any order.
func (s *idSet) UnmarshalJSON(text []byte) error {
	var ranges []idRange
	if err := json.Unmarshal(text, &ranges); err != nil {
		return err
	}
	*s = idSet{}.with(ranges)
	return nil
}

// MarshalJSON implements json.Marshaler.
func (r idRange) MarshalJSON() ([]byte, error) {
	if r.first == r.last {
		return strconv.AppendUint(nil, r.first, 10), nil
	}
	return fmt.Appendf(nil, `"%d-%d"`, r.first, r.last), nil
}

// UnmarshalJSON implements json.Unmarshaler.
func (r *idRange) UnmarshalJSON(text []byte) error {
	from, to, isRange := strings.Cut(strings.Trim(string(text), `"`), "-")
	if !isRange {
		to = from
	}
	first, firstErr := strconv.ParseUint(from, 10, 64)
	last, lastErr := strconv.ParseUint(to, 10, 64)
	if firstErr != nil || lastErr != nil || first > last {
		return fmt.Errorf("an entry is %s, expected a group ID or an ascending range", text)
	}
	*r = idRange{first: first, last: last}
	return nil
}
