package script

import (
	"math/rand/v2"
	"slices"
)

// stories are ordinary events in the life of a cluster. Together they have
// each action. None comes from the schedule of a bug.
var stories = [][]step{
	{{action: snapshot, target: follower}, {action: reboot, target: follower}},
	{{action: catchUp, target: follower}, {action: read, target: victim}},
	{{action: isolate}, {action: command, target: victim}, {action: heal}},
	{{action: crashBeforeSync}, {action: restart}},
	{{action: snapshot}, {action: blackout}},
	{{action: kill, target: follower}, {action: snapshot}, {action: restart}},
	{{action: burst}, {action: transfer, target: follower}, {action: reset}},
	{{action: demote, target: follower}, {action: promote, target: follower}},
	{{action: mute}, {action: wait}, {action: heal}},
	{{action: stop}, {action: restart}, {action: powerOff, target: follower}},
}

// Seeds returns the first inputs of a search: each story, with commands before
// and after it.
func Seeds() (inputs [][]byte) {
	r := rand.New(rand.NewPCG(1, 1))
	for i, story := range stories {
		s := script{header: [headerBytes]byte{1: byte(i % 2)}} // Raft or Multi-Paxos
		s.steps = slices.Concat([]step{{action: burst}, {action: command}, {action: command}}, story, []step{{action: burst}})
		for j := range s.steps {
			s.steps[j].content = drawContent(r)
		}
		inputs = append(inputs, s.encode())
	}
	return inputs
}
