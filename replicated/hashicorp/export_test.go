package hashicorp

// ForgetStaged gives a server the state that it has after a snapshot of release 234cdcbd.
func ForgetStaged(r *Raft) {
	r.machine.mu.Lock()
	defer r.machine.mu.Unlock()
	s := *r.machine.state.Load()
	s.Staged = nil
	r.machine.state.Store(&s)
}
