package host

// The next commit gives these their bodies.

type agreement struct{}

func (c *Config) unreserve() {}

// RetractSettings removes the settings that were adopted at this start.
func (h *Host) RetractSettings() error { return nil }
