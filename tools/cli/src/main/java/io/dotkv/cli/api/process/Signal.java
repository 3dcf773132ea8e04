package io.dotkv.cli.api.process;

/** The signals that this program sends or catches. Their numbers depend on the system. */
public enum Signal {
    HUP,
    INT,
    QUIT,
    TERM,
    KILL,
    USR1,
    USR2,
    ALRM,
    WINCH,
    CONT,
    TSTP,
    TTIN,
    TTOU;

    public int number() {
        return Signals.number(this);
    }
}
