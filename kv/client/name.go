package client

// ApplicationName implements rsm.Named, so that a node refuses the data directory
// of another application.
func (*Service) ApplicationName() string { return "kv" }
