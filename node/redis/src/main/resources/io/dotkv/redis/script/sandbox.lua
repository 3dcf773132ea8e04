-- Builds what a script sees, and returns the function that runs one. The globals of this file, and of the libraries
-- beside it, are those of LuaJIT; a script never gets them. It gets no native function that can take more than linear
-- time or that calls back into Lua, since the hook that ends a script runs only between instructions.
--
-- Whatever is needed from the node is asked for by a yield, whose first value names the question. A table in its
-- place has the words of a command.

local ask, getinfo = coroutine.yield, debug.getinfo
local PIECE_BYTES = 1024
local LARGE_SOURCE_BYTES = 16384
local DEEPEST_LIBRARY_CALL = 4096

-- The node takes this hook off, and puts it on every instruction of a script that has to end.
debug.sethook(function() error("the script is ended", 0) end, "", 2 ^ 30)

local maxSourceBytes, chunkName, chunkSource

-- The script, or the function of a library that is called.
local entry

-- The line of the entry, if all its instructions are on one.
local function onlyLine()
  local lines = entry and getinfo(entry, "L").activelines or {}
  local first = next(lines)
  if first and not next(lines, first) then return first end
end

-- The line that the script is at. A tail call, as in `return redis.call(...)`, leaves no frame that tells it.
local function line()
  for level = 2, DEEPEST_LIBRARY_CALL do
    local frame = getinfo(level, "Sl")
    if not frame then break end
    if frame.source == chunkSource then return frame.currentline end
  end
  return onlyLine()
end

-- What the libraries are given.
local host = {}

function host.fail(message)
  local at = line()
  error(at and chunkName .. ":" .. at .. ": " .. message or message, 0)
end

function host.badArgument(position, name, why)
  host.fail("bad argument #" .. position .. " to '" .. name .. "' (" .. why .. ")")
end

function host.text(value, position, name)
  if type(value) == "string" or type(value) == "number" then return tostring(value) end
  host.badArgument(position, name, "string expected, got " .. type(value))
end

function host.number(value, position, name)
  return type(value) ~= "nil" and tonumber(value)
    or host.badArgument(position, name, "number expected, got " .. type(value))
end

function host.integer(value, position, name)
  return (math.modf(host.number(value, position, name)))
end

local function refuseChange() host.fail("Attempt to modify a readonly table") end

function host.missing(_, name)
  host.fail("Script attempted to access nonexistent global variable '" .. tostring(name) .. "'")
end

function host.readOnly(fields)
  return setmetatable({}, { __index = fields, __newindex = refuseChange, __metatable = false })
end

local libraries = {}

function host.library(name)
  libraries[name] = libraries[name] or assert(loadstring(ask("library", name), "=" .. name))(host)
  return libraries[name]
end

local function lazy(library, name)
  return function(...) return host.library(library)[name](...) end
end

local function with(chosen, from, names)
  for name in string.gmatch(names, "%S+") do chosen[name] = from[name] end
  return chosen
end

local environment = {}

-- LuaJIT enlarges a full stack by 41 slots to report the overflow. It takes them away where the error is caught, even
-- from a frame that still uses them. So nothing catches an error there: this call needs 64 slots, or raises one itself.
local requireStack = loadstring("return function() local _" .. string.rep(", _", 63) .. " end")()

-- The source is read in pieces, so that the hook runs while it is compiled.
local function compile(source, name)
  if #source > maxSourceBytes then return nil, "the source has more than " .. maxSourceBytes .. " bytes" end
  local read = 0
  requireStack()
  local chunk, problem = load(function()
    read = read + PIECE_BYTES
    return string.sub(source, read - PIECE_BYTES + 1, read)
  end, name, "t", environment)
  -- An error of the hook that `load` catches leaves hooks off. The node does not resume a script that it has ended.
  if not chunk then ask("proceed") end
  -- A literal such as 1LL makes a value of LuaJIT's foreign function interface.
  if debug.getregistry()._LOADED.ffi then return nil, "malformed number" end
  return chunk, problem
end

local function errorText(problem)
  local text = type(problem) == "table" and rawget(problem, "err")
  return type(text) == "string" and text
end

local function protected(...)
  requireStack()
  return pcall(...)
end

local function caught(ok, ...)
  if ok then return true, ... end
  return false, errorText(...) or (...)
end

-- A native handler would run inside the hook, where nothing can end it.
local function handled(handler, ok, ...)
  if ok then return true, ... end
  return false, (select(2, protected(handler, (...))))
end

local function format(...)
  for position = 2, select("#", ...) do
    if type((select(position, ...))) == "table" then
      host.badArgument(position, "format", "string or number expected, got table")
    end
  end
  if type((...)) == "string" and string.find(..., "%%[-+ #%d.]*[eEfgG]") then
    return host.library("rounding").format(...)
  end
  return string.format(...)
end

-- The native function jumps to `__tostring` without an instruction, so it would never end as its own metamethod.
local function shown(...)
  if select("#", ...) == 0 then host.badArgument(1, "tostring", "value expected") end
  return tostring((...))
end

local function insert(list, ...)
  if select("#", ...) == 2 then return host.library("tables").insert(list, ...) end
  return table.insert(list, ...)
end

-- As few digits as give the same number.
local function digits(number)
  if number % 1 == 0 and math.abs(number) <= 2 ^ 62 then return string.format("%d", number) end
  for precision = 15, 16 do
    local text = string.format("%." .. precision .. "g", number)
    if tonumber(text) == number then return text end
  end
  return string.format("%.17g", number)
end

local function command(...)
  local words, count = { ... }, select("#", ...)
  if count == 0 then return { err = "ERR Please specify at least one argument for this call" } end
  for at = 1, count do
    if type(words[at]) == "number" then
      words[at] = digits(words[at])
    elseif type(words[at]) ~= "string" then
      return { err = "ERR Command arguments must be strings or integers" }
    end
  end
  return ask(words)
end

local function refuse(why)
  error({ err = "ERR " .. why })
end

local WRONG_ARGUMENTS = "ERR wrong number or type of arguments"

local server = { pcall = command, LOG_DEBUG = 0, LOG_VERBOSE = 1, LOG_NOTICE = 2, LOG_WARNING = 3 }

-- The version that INFO reports.
server.REDIS_VERSION, server.REDIS_VERSION_NUM = "7.2.4", 0x070204

function server.call(...)
  local reply = command(...)
  if errorText(reply) then error(reply) end
  return reply
end

function server.error_reply(text)
  if type(text) ~= "string" then return { err = WRONG_ARGUMENTS } end
  text = string.gsub(text, "^%-", "")
  return { err = string.find(text, " ", 1, true) and text or "ERR " .. text }
end

function server.status_reply(text)
  return type(text) == "string" and { ok = text } or { err = WRONG_ARGUMENTS }
end

function server.sha1hex(...)
  if select("#", ...) ~= 1 then refuse("wrong number of arguments") end
  return ask("sha1", (type(...) == "string" or type(...) == "number") and tostring(...) or "")
end

function server.log(level, ...)
  if select("#", ...) == 0 then refuse("server.log() requires two arguments or more.") end
  if not tonumber(level) then refuse("First argument must be a number (log level).") end
  if not (tonumber(level) >= 0 and tonumber(level) <= 3) then refuse("Invalid log level.") end
  local parts = {}
  for at = 1, select("#", ...) do parts[at] = tostring((select(at, ...))) end
  ask("write_log", tonumber(level), table.concat(parts, " "))
end

function server.setresp(version)
  if tonumber(version) ~= 2 and tonumber(version) ~= 3 then refuse("RESP version must be 2 or 3.") end
  ask("protocol", tonumber(version))
end

-- Replicas always get the effects of a script.
function server.replicate_commands() return true end

-- LuaJIT would give more digits than 32 bits have.
local tohex = bit.tohex
rawset(bit, "tohex", function(number, width)
  return tohex(number, width and math.max(-8, math.min(bit.tobit(host.number(width, 2, "tohex")), 8)) or 8)
end)

-- A name of Lua 5.1 that LuaJIT has dropped.
rawset(math, "mod", math.fmod)

local globals = with({
  _G = environment,
  redis = server,
  server = server,
  bit = bit,
  math = math,
  pcall = function(...) return caught(protected(...)) end,
  xpcall = function(body, handler) return handled(handler, protected(body)) end,
  tostring = shown,
  os = { clock = function() return ask("clock") / 1e9 end },
  setmetatable = function(...)
    if rawequal((...), environment) then refuseChange() end
    return setmetatable(...)
  end,
  string = with({
    format = format,
    find = lazy("patterns", "find"),
    match = lazy("patterns", "match"),
    gmatch = lazy("patterns", "gmatch"),
    gfind = lazy("patterns", "gmatch"),
    gsub = lazy("patterns", "gsub"),
  }, string, "byte char len lower rep reverse sub upper"),
  loadstring = function(source) return compile(host.text(source, 1, "loadstring"), "=(string)") end,
  table = with({ insert = insert, sort = lazy("tables", "sort") }, table, "concat foreach foreachi getn maxn remove"),
}, _G, [[_VERSION assert collectgarbage error gcinfo getmetatable ipairs next pairs rawequal rawget rawset select
  tonumber type unpack]])

debug.setmetatable("", { __index = globals.string, __metatable = false })

setmetatable(globals, {
  __index = function(_, name)
    if name == "cjson" or name == "cmsgpack" or name == "struct" then return host.library(name) end
    host.missing(nil, name)
  end,
})

-- A script that asks for the metatable gets one that leads nowhere.
local scope = {
  __index = globals,
  __newindex = refuseChange,
  __metatable = host.readOnly({ __index = host.readOnly({}) }),
}
setmetatable(environment, scope)

-- A library is loaded before the snapshot if the source has one of its words. Otherwise a run loads it on demand.
local WORDS = {
  cjson = "cjson", cmsgpack = "cmsgpack", struct = "struct.", patterns = "find( match( gsub(", rounding = "format(",
  tables = "table.sort table.insert",
}

local function preload(source)
  for library, words in pairs(WORDS) do
    for word in string.gmatch(words, "%S+") do
      if string.find(source, word, 1, true) then host.library(library) end
    end
  end
end

local function described(raised)
  return errorText(raised) or "ERR " .. (type(raised) == "table" and "unknown error" or tostring(raised))
end

-- Runs the body of a library, which sees nothing but the means to register functions. Returns these, or nil and why.
local function register(body)
  local registry = host.library("registry")
  scope.__index = registry.open(with({}, server,
    "log LOG_DEBUG LOG_VERBOSE LOG_NOTICE LOG_WARNING REDIS_VERSION REDIS_VERSION_NUM"))
  local ok, raised = pcall(body)
  scope.__index = globals
  registry.close()
  if not ok then return nil, "ERR Error registering functions: " .. described(raised) end
  if #registry.declarations == 0 then return nil, "ERR No functions registered" end
  return registry
end

-- Ends with "returned" and a value, "invalid" and a message, or "raised", a message and a line. The node takes its
-- snapshot at the question "compiled", so each run begins with the answer to that question. A library that
-- is given no function to call returns its declarations.
return function(source, maxBytes, name)
  maxSourceBytes, chunkName, chunkSource = maxBytes, name, "@" .. name
  -- Garbage that lies between the objects of a large script would make its snapshot larger.
  local pause = collectgarbage("setpause", #source > LARGE_SOURCE_BYTES and 110 or 200)
  local isLibrary, registry = name == "user_function", nil
  local script, problem = compile(source, chunkSource)
  if not script then
    return "invalid", "ERR Error compiling " .. (isLibrary and "function: " or "script (new function): ") .. problem
  end
  if isLibrary then
    registry, problem = register(script)
    if not registry then return "invalid", problem end
    registry.protect(globals, source)
  end
  preload(source)
  collectgarbage("setpause", pause)
  -- After a full collection, the next one is so far away that most runs have none.
  collectgarbage()
  local seed, keys, arguments, called = ask("compiled")
  entry = called and registry.callbacks[called] or script
  if called then
    script = function() return registry.callbacks[called](keys, arguments) end
  elseif isLibrary then
    return "returned", registry.declarations
  else
    globals.KEYS, globals.ARGV = keys, arguments
  end
  math.randomseed(seed)
  local at
  local ok, result = xpcall(script, function(raised)
    at = line()
    return raised
  end)
  if ok then return "returned", result end
  return "raised", described(result), at
end
