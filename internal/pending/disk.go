package pending

import "github.com/tenet-go/tenet/machine"

// AllWrites is the After of an effect that waits for everything written so far,
// including the records of its own step. [Resolve] replaces it.
const AllWrites = ^machine.Seq(0)

// Resolve ends a step. It makes the effects that wait for [AllWrites] wait for
// batch last.
func Resolve(out *machine.Output, last machine.Seq) {
	for i := range out.Sends {
		if out.Sends[i].After == AllWrites {
			out.Sends[i].After = last
		}
	}
	for i := range out.Replies {
		if out.Replies[i].After == AllWrites {
			out.Replies[i].After = last
		}
	}
}
