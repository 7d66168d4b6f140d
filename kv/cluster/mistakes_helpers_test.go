package cluster

func small(c *Config) { c.Splits, c.Eventual.Partitions = nil, 1 }
