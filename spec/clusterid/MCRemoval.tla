------------------------------ MODULE MCRemoval -----------------------------
\* Node 3 is added and node 1 removed, while the members agree on an ID.
EXTENDS Agreement

MCMemberships == <<{1, 2}, {1, 2, 3}, {2, 3}>>
=============================================================================
