package logmodel

import "github.com/tenet-go/tenet/tla/value"

var fates = []struct {
	told Telling
	name string
}{{ToldApplied, "applied"}, {ToldNotApplied, "notApplied"}, {ToldUnknown, "unknown"}}

// Values returns what clients were told, and the reads, as the specifications of
// replicated logs have them.
func (a *Asked) Values() (clients, reads value.Value) {
	all := make([]value.Value, len(a.Clients))
	for c, attempts := range a.Clients {
		told := make([]value.Value, len(attempts))
		for i, t := range attempts {
			var names []value.Value
			for _, f := range fates {
				if t&f.told != 0 {
					names = append(names, value.String(f.name))
				}
			}
			told[i] = value.Set(names...)
		}
		all[c] = value.Tuple(told...)
	}
	asked := make([]value.Value, len(a.Reads))
	for i, r := range a.Reads {
		asked[i] = value.RecordOf("asked", value.Bool(r.Asked), "from", value.Number(r.From), "answers", value.Numbers(r.Answers), "failed", value.Bool(r.Failed))
	}
	return value.Tuple(all...), value.Tuple(asked...)
}
