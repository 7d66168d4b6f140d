--------------------------- MODULE MCGossipRefute ---------------------------
\* One process that refutes an accusation. The times are those of the code, in
\* ticks of 5 probe intervals.
EXTENDS Gossip
=============================================================================
