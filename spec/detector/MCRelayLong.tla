---------------------------- MODULE MCRelayLong -----------------------------
\* Node 1 watches two others, who help it, and accuses one.
EXTENDS Detector
=============================================================================
