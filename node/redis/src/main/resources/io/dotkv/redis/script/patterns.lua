-- The patterns of Lua 5.1. The native matcher backtracks without ever running the hook, so it is only asked whether one
-- character is in a class. A pattern becomes a chain of steps. A step takes the subject, a position and the captures,
-- and gives the position behind the whole match, or nil.

local host = ...
local byte, find, sub = string.byte, string.find, string.sub
local MAX_CAPTURES = 32
local MAX_NATIVE_COMPARISONS = 2 ^ 24

-- Whether a byte is in a class.
local function setOf(class)
  if #class == 1 and class ~= "." then return { [byte(class)] = true } end
  local whole = "^" .. class
  return setmetatable({}, {
    __index = function(set, code)
      if not code then return false end
      set[code] = find(string.char(code), whole) ~= nil
      return set[code]
    end,
  })
end

local function endOfClass(pattern, at)
  local first = sub(pattern, at, at)
  if first == "%" then
    return at < #pattern and at + 1 or host.fail("malformed pattern (ends with '%')")
  elseif first ~= "[" then
    return at
  end
  at = at + (sub(pattern, at + 1, at + 1) == "^" and 2 or 1)
  repeat
    at = at + (sub(pattern, at, at) == "%" and 2 or 1)
    if at > #pattern then host.fail("malformed pattern (missing ']')") end
  until sub(pattern, at, at) == "]"
  return at
end

local function greedy(set, least, most, rest)
  return function(subject, at, captures)
    local count = 0
    while count < most and set[byte(subject, at + count)] do count = count + 1 end
    for taken = count, least, -1 do
      local behind = rest(subject, at + taken, captures)
      if behind then return behind end
    end
  end
end

local steps = {}

steps["*"] = function(set, rest) return greedy(set, 0, math.huge, rest) end
steps["+"] = function(set, rest) return greedy(set, 1, math.huge, rest) end
steps["?"] = function(set, rest) return greedy(set, 0, 1, rest) end

steps["-"] = function(set, rest)
  return function(subject, from, captures)
    for at = from, #subject + 1 do
      local behind = rest(subject, at, captures)
      if behind or not set[byte(subject, at)] then return behind end
    end
  end
end

function steps.one(set, rest)
  return function(subject, at, captures)
    if set[byte(subject, at)] then return rest(subject, at + 1, captures) end
  end
end

-- Capture n lies from captures[2n - 1] to before captures[2n]. That of a position has no end.
function steps.mark(slot, rest)
  return function(subject, at, captures)
    captures[slot] = at
    return rest(subject, at, captures)
  end
end

local function captured(subject, captures, index)
  local from, behind = captures[2 * index - 1], captures[2 * index]
  return behind and sub(subject, from, behind - 1) or from
end

function steps.again(index, rest)
  return function(subject, at, captures)
    local text = captured(subject, captures, index)
    if type(text) == "string" and sub(subject, at, at + #text - 1) == text then
      return rest(subject, at + #text, captures)
    end
  end
end

function steps.balanced(pair, rest)
  local open, close = byte(pair, 1, 2)
  return function(subject, from, captures)
    if byte(subject, from) ~= open then return nil end
    local depth = 1
    for at = from + 1, #subject do
      local code = byte(subject, at)
      depth = depth + (code == close and -1 or code == open and 1 or 0)
      if depth == 0 then return rest(subject, at + 1, captures) end
    end
  end
end

function steps.frontier(set, rest)
  return function(subject, at, captures)
    if not set[at > 1 and byte(subject, at - 1) or 0] and set[byte(subject, at) or 0] then
      return rest(subject, at, captures)
    end
  end
end

function steps.finish()
  return function(subject, at) return at > #subject and at or nil end
end

-- The item at a position: its kind of step, the step's parameter, and its length.
local function item(pattern, at, groups)
  local first, two = sub(pattern, at, at), sub(pattern, at, at + 1)
  if first == "(" then
    groups.count = groups.count + 1
    if groups.count > MAX_CAPTURES then host.fail("too many captures") end
    if two == "()" then groups.closed[groups.count] = true else table.insert(groups.open, groups.count) end
    return steps.mark, 2 * groups.count - 1, two == "()" and 2 or 1
  elseif first == ")" then
    local index = table.remove(groups.open) or host.fail("invalid pattern capture")
    groups.closed[index] = true
    return steps.mark, 2 * index, 1
  elseif two == "$" then
    return steps.finish, false, 1
  elseif two == "%b" then
    if at + 3 > #pattern then host.fail("unbalanced pattern") end
    return steps.balanced, sub(pattern, at + 2, at + 3), 4
  elseif two == "%f" then
    if sub(pattern, at + 2, at + 2) ~= "[" then host.fail("missing '[' after '%f' in pattern") end
    local last = endOfClass(pattern, at + 2)
    return steps.frontier, setOf(sub(pattern, at + 2, last)), last - at + 1
  elseif find(two, "^%%%d") then
    local index = byte(two, 2) - byte("0")
    return steps.again, groups.closed[index] and index or host.fail("invalid capture index"), 2
  end
  local last = endOfClass(pattern, at)
  local repeated = steps[sub(pattern, last + 1, last + 1)]
  return repeated or steps.one, setOf(sub(pattern, at, last)), last - at + (repeated and 2 or 1)
end

local function matched(_, at) return at end

local programs = setmetatable({}, { __mode = "v" })

local function programOf(pattern)
  local program = programs[pattern]
  if program then return program end
  local isAnchored, groups, items = sub(pattern, 1, 1) == "^", { count = 0, open = {}, closed = {} }, {}
  local at = isAnchored and 2 or 1
  while at <= #pattern do
    local step, parameter, length = item(pattern, at, groups)
    items[#items + 1], at = { step, parameter }, at + length
  end
  if #groups.open > 0 then host.fail("unfinished capture") end
  program = { isAnchored = isAnchored, count = groups.count, run = matched }
  for index = #items, 1, -1 do program.run = items[index][1](items[index][2], program.run) end
  programs[pattern] = program
  return program
end

-- The first match from a position on: its first and last position, and its captures.
local function search(subject, program, from)
  local run, marks = program.run, {}
  for at = from, program.isAnchored and from or #subject + 1 do
    local behind = run(subject, at, marks)
    if behind then
      local captures = {}
      for index = 1, program.count do captures[index] = captured(subject, marks, index) end
      return at, behind - 1, captures
    end
  end
end

local function orWhole(captures, subject, first, last)
  return captures[1] and captures or { sub(subject, first, last) }
end

local function startOf(subject, from, name)
  from = from and host.integer(from, 3, name) or 1
  return math.min(math.max(from < 0 and #subject + from + 1 or from, 1), #subject + 1)
end

local patterns = {}

function patterns.find(subject, pattern, from, isPlain)
  subject, pattern = host.text(subject, 1, "find"), host.text(pattern, 2, "find")
  from = startOf(subject, from, "find")
  if isPlain or not find(pattern, "[%^$*+?.([%%-]") then
    if #subject * #pattern <= MAX_NATIVE_COMPARISONS then return find(subject, pattern, from, true) end
    local at = from - 1
    repeat
      at = find(subject, sub(pattern, 1, 1), at + 1, true)
      if not at then return nil end
    until sub(subject, at, at + #pattern - 1) == pattern
    return at, at + #pattern - 1
  end
  local first, last, captures = search(subject, programOf(pattern), from)
  if not first then return nil end
  return first, last, unpack(captures)
end

function patterns.match(subject, pattern, from)
  subject = host.text(subject, 1, "match")
  local program = programOf(host.text(pattern, 2, "match"))
  local first, last, captures = search(subject, program, startOf(subject, from, "match"))
  if not first then return nil end
  return unpack(orWhole(captures, subject, first, last))
end

function patterns.gmatch(subject, pattern)
  subject, pattern = host.text(subject, 1, "gmatch"), host.text(pattern, 2, "gmatch")
  local program, from = programOf(sub(pattern, 1, 1) == "^" and "%" .. pattern or pattern), 1
  return function()
    local first, last, captures = search(subject, program, from)
    if first then
      from = math.max(first, last) + 1
      return unpack(orWhole(captures, subject, first, last))
    end
  end
end

local function expand(template, whole, captures)
  local parts, from = {}, 1
  while true do
    local at = find(template, "%", from, true)
    if not at then return table.concat(parts) .. sub(template, from) end
    local escaped = sub(template, at + 1, at + 1)
    local index = tonumber(escaped)
    parts[#parts + 1] = sub(template, from, at - 1)
    parts[#parts + 1] = not index and escaped or index == 0 and whole or captures[index]
      or host.fail("invalid capture index")
    from = at + 2
  end
end

local function replacementOf(how, whole, captures)
  local value
  if type(how) == "function" then
    value = how(unpack(captures))
  elseif type(how) == "table" then
    value = how[captures[1]]
  else
    return expand(how, whole, captures)
  end
  if value and type(value) ~= "string" and type(value) ~= "number" then
    host.fail("invalid replacement value (a " .. type(value) .. ")")
  end
  return value or whole
end

function patterns.gsub(subject, pattern, how, most)
  subject = host.text(subject, 1, "gsub")
  local program = programOf(host.text(pattern, 2, "gsub"))
  if type(how) ~= "function" and type(how) ~= "table" then how = host.text(how, 3, "gsub") end
  most = math.min(most and host.integer(most, 4, "gsub") or math.huge, program.isAnchored and 1 or math.huge)
  local parts, count, from, kept = {}, 0, 1, 1
  while count < most do
    local first, last, captures = search(subject, program, from)
    if not first then break end
    parts[#parts + 1] = sub(subject, kept, first - 1)
    parts[#parts + 1] = replacementOf(how, sub(subject, first, last), orWhole(captures, subject, first, last))
    count, from, kept = count + 1, math.max(first, last) + 1, last + 1
  end
  return table.concat(parts) .. sub(subject, kept), count
end

return patterns
