------------------------------ MODULE MCLoneFounder ------------------------------
\* One founder and two nodes that join.
EXTENDS Roster
=============================================================================
