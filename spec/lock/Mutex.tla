\* Code generated from ../abstract by "go generate ./spec". DO NOT EDIT.
------------------------------- MODULE Mutex -------------------------------
(***************************************************************************)
(* A lock with fencing tokens, as its users see it.                        *)
(*                                                                         *)
(* One client holds the lock at a time, and each holder has a larger token *)
(* than the one before.  A client that holds the lock may know it or not.  *)
(* The lock passes on only when nobody believes any more that it holds it. *)
(* What the lock protects is written with tokens that never go down.  How  *)
(* clients and clocks achieve that is for the protocols that refine this   *)
(* specification.                                                          *)
(***************************************************************************)
EXTENDS Integers

CONSTANTS Clients   \* numbers from 1 on

VARIABLES
    holder,         \* who holds the lock, 0 for nobody
    token,          \* the largest token that was given out
    believes,       \* the clients that believe that they hold the lock
    written         \* the token of the last write

vars == <<holder, token, believes, written>>

Init ==
    /\ holder = 0
    /\ token \in Nat
    /\ believes = {}
    /\ written = 0

\* The lock passes on, or is free.
Pass ==
    /\ believes = {}
    /\ believes' = {}
    /\ \/ holder' \in Clients /\ token' > token
       \/ holder' = 0 /\ token' = token
    /\ UNCHANGED written

\* The holder learns that it holds the lock, or is no longer sure.
Believe ==
    /\ believes' \subseteq {holder} \ {0}
    /\ UNCHANGED <<holder, token, written>>

\* Somebody writes, maybe late, but not after a later holder.
Write ==
    /\ written' \in written..token
    /\ UNCHANGED <<holder, token, believes>>

Next == Pass \/ Believe \/ Write

Spec == Init /\ [][Next]_vars
=============================================================================
