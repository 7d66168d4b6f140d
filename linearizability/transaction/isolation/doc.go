// Package isolation defines isolation levels and anomalies, for applications
// that check transactions. It records which anomaly violates which level, and
// which level implies which.
package isolation
