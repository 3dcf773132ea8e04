-- The functions that the body of a library registers. A declaration is a list of the name, the description
-- and the flags.

local host = ...
local REGISTER = "server.register_function"
local MAX_NAME_BYTES = 256
local FLAGS = { "no-writes", "allow-oom", "allow-stale", "no-cluster", "allow-cross-slot-keys" }
local TYPES = { function_name = "string", description = "string", callback = "function", flags = "table" }

local registry = { declarations = {}, callbacks = {} }
local isOpen = false

local function check(isWell, why)
  if not isWell then error({ err = "ERR " .. why }) end
end

local function named(given)
  check(type(given) == "table", "calling " .. REGISTER
    .. " with a single argument is only applicable to Lua table (representing named arguments).")
  for key, value in pairs(given) do
    check(TYPES[key], "unknown argument given to " .. REGISTER)
    check(type(value) == TYPES[key], key == "flags"
      and "flags argument to " .. REGISTER .. " must be a table representing function flags"
      or key .. " argument given to " .. REGISTER .. " must be a " .. TYPES[key])
  end
  check(given.function_name, REGISTER .. " must get a function name argument")
  check(given.callback, REGISTER .. " must get a callback argument")
  return given
end

local function positional(name, callback)
  check(type(name) == "string", "first argument to " .. REGISTER .. " must be a string")
  check(type(callback) == "function", "second argument to " .. REGISTER .. " must be a function")
  return { function_name = name, callback = callback }
end

local function declarationOf(given)
  local declaration, asked = { given.function_name, given.description or "" }, {}
  for _, flag in ipairs(given.flags or {}) do asked[type(flag) == "string" and string.lower(flag)] = true end
  for _, flag in ipairs(FLAGS) do
    if asked[flag] then declaration[#declaration + 1] = flag end
    asked[flag] = nil
  end
  check(next(asked) == nil, "unknown flag given")
  return declaration
end

local function register(...)
  local count = select("#", ...)
  check(isOpen, REGISTER .. " can only be called on FUNCTION LOAD command")
  check(count == 1 or count == 2, "wrong number of arguments to " .. REGISTER)
  local given = count == 1 and named(...) or positional(...)
  local name = given.function_name
  check(#name <= MAX_NAME_BYTES, "The name of a function has at most " .. MAX_NAME_BYTES .. " bytes")
  check(string.find(name, "^[%w_]+$"),
    "Function names can only contain letters, numbers, or underscores(_) and must be at least one character long")
  check(not registry.callbacks[name], "Function already exists in the library")
  registry.declarations[#registry.declarations + 1] = declarationOf(given)
  registry.callbacks[name] = given.callback
end

-- Returns the globals of the body, given the other fields of its table `server`.
function registry.open(fields)
  isOpen, fields.register_function = true, register
  local server = host.readOnly(setmetatable(fields, { __index = host.missing }))
  return setmetatable({ server = server, redis = server }, { __index = host.missing })
end

function registry.close() isOpen = false end

-- Replaces the server's libraries that the source names by read-only views, which can still be listed.
function registry.protect(globals, source)
  local behind = {}
  for name in string.gmatch("redis server bit cjson cmsgpack struct", "%S+") do
    if string.find(source, name, 1, true) then
      local view = host.readOnly(globals[name])
      behind[view] = globals[name]
      globals[name] = view
    end
  end
  for name, native in pairs({ pairs = pairs, next = next, rawget = rawget }) do
    globals[name] = function(fields, key) return native(behind[fields] or fields, key) end
  end
end

return registry
