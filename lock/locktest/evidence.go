package locktest

import (
	"flag"
	"time"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/spec"
)

// Evidence returns everything that tools need to know about locks.
// Programs that run its real processes must begin with processtest.Main.
func Evidence() *evidence.Protocol {
	p := &evidence.Protocol{
		Name:     "lock",
		Title:    "locks with fencing tokens, for clients whose clocks drift and who may pause",
		Packages: []string{"lock", "lock/client"},
		Codec:    Codec{},
		Drawn: func() (*explore.System, error) {
			return System(Config{Gets: []int{2, 6}, Using: both, Unlocking: first, TTL: 1, Length: 3, Apart: 1, Until: 12, Crashes: 1})
		},
		Specification: evidence.Specification{
			Files: spec.Files, Folder: "lock", Library: "abstract", Liveness: []string{"MCLiveness"},
			Large: []string{"MCClocks"},
		},
		Explored:  exploredFlags,
		Schedules: evidence.Amount{Default: 300, Deep: 50_000},
		Simulated: evidence.Simulated{Systems: simulatedFlags, AskEvery: time.Millisecond},
		Rules:     provedRules(),
		Planted:   planted(),
		Processes: processes{time: 3 * time.Second, name: oneLock}.evidence,
		Missing: map[int]string{
			4: "go test ./lock/client -run Faults has whole clusters under faults, with clients whose clocks drift and who pause",
		},
	}
	for _, m := range Models {
		p.Models = append(p.Models, evidence.Model{
			Name: m.Name, Bounds: m.Config.String(), Quick: m.Quick, Deep: m.Deep,
			System: func() (*explore.System, error) { return System(m.Config) },
		})
	}
	return p
}

// exploredFlags defines the flags of systems that are searched.
func exploredFlags(flags *flag.FlagSet) func() (*explore.System, error) {
	clients := flags.Int("clients", 2, "how many clients there are: nodes 1, 2, 3...")
	gets := flags.Int("gets", 2, "how often each client may ask for the lock")
	c := &Config{}
	evidence.NodesVar(flags, &c.Using, "using", nil, "who may write, once")
	evidence.NodesVar(flags, &c.Unlocking, "unlocking", nil, "who may give the lock back")
	ttl := flags.Int("ttl", 1, "how many ticks a session lives")
	flags.IntVar(&c.Length, "length", 3, "how many units a tick has")
	flags.IntVar(&c.Apart, "apart", 1, "how many units two clocks may differ")
	flags.IntVar(&c.Until, "until", 6, "the last reading of the clocks, in units")
	flags.IntVar(&c.Crashes, "crashes", 0, "how many crashes there may be in all")
	return func() (*explore.System, error) {
		const most = 1000
		for _, flag := range []struct {
			name           string
			n, least, most int
		}{
			{"clients", *clients, 1, 8}, {"gets", *gets, 1, most}, {"ttl", *ttl, 1, most}, {"length", c.Length, 1, most},
			{"apart", c.Apart, 1, most}, {"until", c.Until, 1, most}, {"crashes", c.Crashes, 0, most},
		} {
			if err := evidence.Between(flag.name, flag.n, flag.least, flag.most); err != nil {
				return nil, err
			}
		}
		c.TTL, c.Gets = uint64(*ttl), nil
		for range *clients {
			c.Gets = append(c.Gets, *gets)
		}
		return System(*c)
	}
}
