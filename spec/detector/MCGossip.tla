------------------------------ MODULE MCGossip ------------------------------
\* A process and its restart, with the shortest safe retention.
EXTENDS Gossip
=============================================================================
