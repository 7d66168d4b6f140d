------------------------------- MODULE MCMove -------------------------------
\* Two moves in a row, of which one may abort, and a write.
EXTENDS Handoff
MCFounders == <<{1}>>
MCPlans == <<Plan({1}, 0), Plan({1}, 0)>>
MCOps == <<1 :> 1>>
=============================================================================
