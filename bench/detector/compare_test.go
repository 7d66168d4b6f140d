package detector

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	peer "github.com/hashicorp/memberlist"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/bench/detector/gossip"
	"github.com/tenet-go/tenet/bench/detector/group"
	"github.com/tenet-go/tenet/bench/detector/memberlist"
	"github.com/tenet-go/tenet/bench/detector/tenet"
	swim "github.com/tenet-go/tenet/detector"
)

var (
	sizes      = flag.String("sizes", "10", "numbers of members, with commas between them")
	runs       = flag.Int("runs", 1, "runs of each")
	crashes    = flag.Int("crashes", 5, "crashes in a run, at most a tenth of the members")
	conditions = flag.String("conditions", "calm,lossy,stalls", "what the groups are put into, with commas between them")
	detectors  = flag.String("detectors", "tenet,datagrams,memberlist", "detectors, with commas between them; quick is memberlist with a short suspicion")
)

// scripts are the conditions.
var scripts = map[string]group.Script{
	"calm":   {Delay: time.Millisecond, Jitter: time.Millisecond},
	"killed": {Delay: time.Millisecond, Jitter: time.Millisecond, Killed: true},
	"lossy":  {Delay: 20 * time.Millisecond, Jitter: 20 * time.Millisecond, Loss: 0.1},
	"stalls": {Delay: time.Millisecond, Jitter: time.Millisecond, Stalls: 0.1, Stall: 5 * time.Second, Pause: 5 * time.Second},
}

// run runs a group of one of the detectors.
func run(t *testing.T, detector string, s *group.Script) *group.Record {
	switch detector {
	case "gossip":
		return gossip.Run(t, s)
	case "memberlist":
		return memberlist.Run(t, s, nil)
	case "quick":
		return memberlist.Run(t, s, func(c *peer.Config) { c.SuspicionMult = 1 })
	}
	record, err := tenet.Run(s, swim.Config{}, detector == "datagrams")
	require.NoError(t, err)
	return record
}

var names = map[string]string{"gossip": "gossip", "tenet": "Tenet", "datagrams": "Tenet, datagrams", "memberlist": "memberlist", "quick": "memberlist, SuspicionMult 1"}

// TestCompare gives the same failures to each detector, and prints how they do.
func TestCompare(t *testing.T) {
	group.Header(os.Stdout)
	for _, condition := range strings.Split(*conditions, ",") {
		script, known := scripts[condition]
		require.True(t, known, "-conditions %s: expected calm, killed, lossy or stalls", condition)
		for _, size := range strings.Split(*sizes, ",") {
			members, err := strconv.Atoi(size)
			require.NoError(t, err)
			for _, detector := range strings.Split(*detectors, ",") {
				require.Contains(t, names, detector)
				var row group.Row
				for seed := range *runs {
					s := script
					s.Members, s.Seed, s.Quiet, s.Gap, s.Crashes = members, uint64(seed), 30*time.Second, 40*time.Second, min(max(members/10, 1), *crashes)
					row.Add(run(t, detector, &s))
				}
				row.Write(os.Stdout, condition, names[detector])
				if detector != "memberlist" && detector != "quick" {
					require.Zero(t, row.Detection.Missed, "crashes that somebody does not learn of")
				}
				if condition == "calm" {
					require.Zero(t, row.Mistakes, "nothing was wrong with the members")
				}
			}
		}
	}
}

var scale = flag.String("scale", "10,100", "numbers of members for TestScale, with commas between them")

// TestScale lets groups of Tenet's detector grow: what a member sends stays the
// same, and news take as long as the logarithm of the size.
func TestScale(t *testing.T) {
	fmt.Print("\n| members | messages | bytes | s until one knows of a crash | until all know, after that |\n|---|---|---|---|---|\n")
	var messages, spreading []float64
	for _, size := range strings.Split(*scale, ",") {
		members, err := strconv.Atoi(size)
		require.NoError(t, err)
		s := scripts["calm"]
		s.Members, s.Quiet, s.Gap, s.Crashes = members, 15*time.Second, 25*time.Second, 1
		var row group.Row
		for range max(1, 300/members) {
			row.Add(run(t, "tenet", &s))
			s.Seed++
		}
		sent, bytes := row.Traffic()
		first, spread := row.Spreading()
		fmt.Printf("| %d | %.1f | %.0f | %.1f | %.1f |\n", members, sent, bytes, first, spread)
		messages, spreading = append(messages, sent), append(spreading, spread)
		require.Zero(t, row.Detection.Missed)
	}
	require.Less(t, slices.Max(messages), 2*slices.Min(messages), "messages of a member in a second")
	require.Less(t, spreading[len(spreading)-1], 5.0, "seconds")
}
