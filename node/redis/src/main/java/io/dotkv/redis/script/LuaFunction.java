package io.dotkv.redis.script;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.Collections;
import java.util.List;

/**
 * The functions of Lua's C interface that are used. A signature has a letter for the result and for each parameter:
 * {@code v}oid, {@code i}nt, {@code d}ouble, or {@code p} for a pointer or a size. Callers give and get every value as
 * a long, and a double as its bits.
 */
enum LuaFunction {
    NEW_STATE("luaL_newstate", "p"),
    NEW_STATE_WITH_ALLOCATOR("lua_newstate", "ppp"),
    CLOSE("lua_close", "vp"),
    NEW_THREAD("lua_newthread", "pp"),
    GET_ALLOCATOR("lua_getallocf", "ppp"),
    GET_HOOK("lua_gethook", "pp"),
    SET_HOOK("lua_sethook", "ippii"),
    LOAD("luaL_loadbuffer", "ipppp"),
    PROTECTED_CALL("lua_pcall", "ipiii"),
    RESUME("lua_resume", "ipi"),
    CHECK_STACK("lua_checkstack", "ipi"),
    SET_TOP("lua_settop", "vpi"),
    TYPE("lua_type", "ipi"),
    PUSH_NIL("lua_pushnil", "vp"),
    PUSH_BOOLEAN("lua_pushboolean", "vpi"),
    PUSH_NUMBER("lua_pushnumber", "vpd"),
    PUSH_STRING("lua_pushlstring", "vppp"),
    PUSH_FUNCTION("lua_pushcclosure", "vppi"),
    TO_BOOLEAN("lua_toboolean", "ipi"),
    TO_NUMBER("lua_tonumber", "dpi"),
    TO_STRING("lua_tolstring", "ppip"),
    LENGTH("lua_objlen", "ppi"),
    CREATE_TABLE("lua_createtable", "vpii"),
    GET("lua_rawget", "vpi"),
    SET("lua_rawset", "vpi"),
    GET_ITEM("lua_rawgeti", "vpii"),
    SET_ITEM("lua_rawseti", "vpii"),
    NEXT("lua_next", "ipi");

    private static final int MOST_PARAMETERS = 4;

    /* A method handle is immutable. */
    @SuppressWarnings("ImmutableEnumChecker")
    private final MethodHandle handle;

    LuaFunction(String symbol, String signature) {
        this.handle = bind(LuaLibrary.symbol(symbol), signature);
    }

    long call(long first) {
        return call(first, 0, 0, 0);
    }

    long call(long first, long second) {
        return call(first, second, 0, 0);
    }

    long call(long first, long second, long third) {
        return call(first, second, third, 0);
    }

    long call(long first, long second, long third, long fourth) {
        return invoke(handle, first, second, third, fourth);
    }

    /** Calls what {@link #bind} has given. */
    static long invoke(MethodHandle handle, long first, long second, long third, long fourth) {
        try {
            return (long) handle.invokeExact(first, second, third, fourth);
        } catch (Throwable e) {
            throw new IllegalStateException("cannot call LuaJIT", e);
        }
    }

    /** A handle from four longs to one. */
    @SuppressWarnings("restricted")
    static MethodHandle bind(MemorySegment function, String signature) {
        MethodHandle bound = Linker.nativeLinker().downcallHandle(function, descriptorOf(signature));
        int parameters = signature.length() - 1;
        for (int at = 0; at < parameters; at++) {
            if (signature.charAt(at + 1) == 'd') {
                bound = MethodHandles.filterArguments(bound, at, bits("longBitsToDouble", double.class, long.class));
            }
        }
        if (signature.charAt(0) == 'd') {
            bound = MethodHandles.filterReturnValue(bound, bits("doubleToRawLongBits", long.class, double.class));
        }
        List<Class<?>> longs = Collections.nCopies(MOST_PARAMETERS, long.class);
        bound = MethodHandles.dropArguments(bound, parameters, longs.subList(parameters, MOST_PARAMETERS));
        return MethodHandles.explicitCastArguments(bound, MethodType.methodType(long.class, longs));
    }

    static FunctionDescriptor descriptorOf(String signature) {
        MemoryLayout[] parameters =
                signature.chars().skip(1).mapToObj(LuaFunction::layoutOf).toArray(MemoryLayout[]::new);
        return signature.charAt(0) == 'v'
                ? FunctionDescriptor.ofVoid(parameters)
                : FunctionDescriptor.of(layoutOf(signature.charAt(0)), parameters);
    }

    private static MemoryLayout layoutOf(int letter) {
        return switch (letter) {
            case 'i' -> ValueLayout.JAVA_INT;
            case 'd' -> ValueLayout.JAVA_DOUBLE;
            case 'p' -> ValueLayout.JAVA_LONG;
            default -> throw new IllegalArgumentException("no type has the letter " + (char) letter);
        };
    }

    private static MethodHandle bits(String name, Class<?> to, Class<?> from) {
        try {
            return MethodHandles.lookup().findStatic(Double.class, name, MethodType.methodType(to, from));
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(name, e);
        }
    }
}
