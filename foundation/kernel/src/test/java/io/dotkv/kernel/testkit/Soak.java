package io.dotkv.kernel.testkit;

/** Whether tests take their long form. {@code make soak} asks for it, by {@code -Ddotkv.figures=full}. */
public final class Soak {
    public static final boolean IS_ON = "full".equals(System.getProperty("dotkv.figures"));

    private Soak() {}

    /** A number of seeds, keys or rounds, by the form. */
    public static int size(int inShortForm, int inLongForm) {
        return IS_ON ? inLongForm : inShortForm;
    }
}
