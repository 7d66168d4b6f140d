package replicated

// stateParts are the parts of a node that keep the application's state.
type stateParts struct {
	snapshots snapshots
	// database and checkpoints are nil unless the application is rsm.Persistent.
	database    *database
	checkpoints *checkpoints
	renumbering renumbering
	comparing   comparing
}
