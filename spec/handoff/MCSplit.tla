------------------------------- MODULE MCSplit ------------------------------
\* A split, a deletion and a new era.
EXTENDS Handoff
MCFounders == <<{1, 2}>>
MCPlans == <<Plan({1}, 2)>>
MCOps == <<1 :> 0>>
=============================================================================
