----------------------------- MODULE MultiValue -----------------------------
(***************************************************************************)
(* What a store of siblings is, without nodes.  A write is first unknown,  *)
(* then live, then gone.  It never goes back: nothing that was replaced    *)
(* returns, and nothing that is known is forgotten.                        *)
(***************************************************************************)
VARIABLES
    live,           \* the writes that no other has replaced
    gone            \* those that were replaced or deleted

Init == live = {} /\ gone = {}

Next ==
    /\ gone \subseteq gone'
    /\ live \subseteq live' \cup gone'
    /\ live' \cap gone' = {}

Spec == Init /\ [][Next]_<<live, gone>>
=============================================================================
