-- JSON, with the results of lua-cjson. Settings belong to one instance, and so end with the run of a script.

local host = ...
local byte, char, find, sub = string.byte, string.char, string.find, string.sub
local MAX_INTEGER = 2 ^ 31 - 1
local null = newproxy(false)

local ESCAPES = { ['"'] = '\\"', ["\\"] = "\\\\", ["/"] = "\\/" }
local UNESCAPED = { ['"'] = '"', ["\\"] = "\\", ["/"] = "/", b = "\b", f = "\f", n = "\n", r = "\r", t = "\t" }
for code = 0, 32 do
  local control = code < 32 and code or 127
  ESCAPES[char(control)] = string.format("\\u%04x", control)
end
for letter, meant in pairs(UNESCAPED) do ESCAPES[meant] = "\\" .. letter end

local function quoted(text)
  return '"' .. string.gsub(text, '[%c"\\/]', ESCAPES) .. '"'
end

local function numeral(settings, number)
  if number ~= number or math.abs(number) == math.huge then
    if not settings.encodesInvalid then host.fail("Cannot serialise number: must not be NaN or Inf") end
    return settings.encodesInvalid == "null" and "null" or tostring(number)
  end
  local precision = settings.precision
  -- Only such a number can end in a half, with at most 15 digits.
  local mayBeHalf = number % 1 == 0 and math.abs(number) >= 10 ^ precision or number % 1 ~= 0 and number % 2 ^ -21 == 0
  if mayBeHalf then number = host.library("rounding").even(number, "g", precision) end
  return string.format("%." .. precision .. "g", number)
end

-- The length of a table that is an array; 0 for an object.
local function lengthOf(settings, value)
  local length, count = 0, 0
  for key in next, value do
    if type(key) ~= "number" or key < 1 or key % 1 ~= 0 then return 0 end
    length, count = math.max(length, key), count + 1
  end
  if settings.sparseRatio == 0 or length <= settings.sparseSafe or length <= settings.sparseRatio * count then
    return length
  end
  return settings.convertsSparse and 0 or host.fail("Cannot serialise table: excessively sparse array")
end

-- `buffers` has a table for each depth, in which the members of a table are collected.
local function encode(settings, buffers, value, depth)
  local kind = type(value)
  if value == nil or value == null then return "null" end
  if kind == "string" then return quoted(value) end
  if kind == "number" then return numeral(settings, value) end
  if kind == "boolean" then return tostring(value) end
  if kind ~= "table" then host.fail("Cannot serialise " .. kind .. ": type not supported") end
  if depth > settings.encodeDepth then host.fail("Cannot serialise, excessive nesting (" .. depth .. ")") end
  buffers[depth] = buffers[depth] or {}
  local parts, count = buffers[depth], lengthOf(settings, value)
  local isArray = count > 0
  for at = 1, count do parts[at] = encode(settings, buffers, rawget(value, at), depth + 1) end
  if not isArray then
    for key, member in next, value do
      if type(key) ~= "string" and type(key) ~= "number" then
        host.fail("Cannot serialise " .. type(key) .. ": table key must be a number or string")
      end
      count = count + 1
      local name = quoted(type(key) == "number" and numeral(settings, key) or key)
      parts[count] = name .. ":" .. encode(settings, buffers, member, depth + 1)
    end
  end
  local members = table.concat(parts, ",", 1, count)
  for at = 1, count do parts[at] = false end
  return isArray and "[" .. members .. "]" or "{" .. members .. "}"
end

local function expected(what, text, at, found)
  found = found or at > #text and "T_END" or "invalid token"
  host.fail("Expected " .. what .. " but found " .. found .. " at character " .. at)
end

-- The next character that is no space, and its position.
local function token(text, from)
  local at = find(text, "[^ \t\r\n]", from) or #text + 1
  return sub(text, at, at), at
end

local function utf8(code)
  if code < 0x80 then return char(code) end
  local tail, room = "", 0x40
  repeat
    tail, code, room = char(0x80 + code % 0x40) .. tail, math.floor(code / 0x40), room / 2
  until code < room
  return char(0x100 - 2 * room + code) .. tail
end

local function codeUnit(text, at)
  return tonumber(string.match(text, "^\\u(%x%x%x%x)", at) or expected("unicode escape", text, at), 16)
end

-- What the escape at a position means, and the position behind it.
local function unescape(text, at)
  local meant = UNESCAPED[sub(text, at + 1, at + 1)]
  if meant then return meant, at + 2 end
  local high = codeUnit(text, at)
  if high < 0xD800 or high > 0xDFFF then return utf8(high), at + 6 end
  local low = codeUnit(text, at + 6)
  if high > 0xDBFF or low < 0xDC00 or low > 0xDFFF then expected("unicode escape", text, at) end
  return utf8(0x10000 + (high - 0xD800) * 0x400 + low - 0xDC00), at + 12
end

local function decodeString(text, quote)
  local plain, behind = string.match(text, '^([^"\\]*)()', quote + 1)
  if byte(text, behind) == byte('"') then return plain, behind + 1 end
  local parts, from = { plain }, behind
  while true do
    local at = find(text, '["\\]', from) or expected("end of string", text, #text + 1)
    parts[#parts + 1] = sub(text, from, at - 1)
    if byte(text, at) == byte('"') then return table.concat(parts), at + 1 end
    parts[#parts + 1], from = unescape(text, at)
  end
end

local decode

local function decodeKey(text, from)
  local first, at = token(text, from)
  if first ~= '"' then expected("object key string", text, at) end
  local key, behind = decodeString(text, at)
  first, at = token(text, behind)
  if first ~= ":" then expected("colon", text, at) end
  return key, at + 1
end

local function decodeTable(settings, text, open, close, depth)
  if depth > settings.decodeDepth then
    host.fail("Found too many nested data structures (" .. depth .. ") at character " .. open)
  end
  local members, found, at = {}, token(text, open + 1)
  if found == close then return members, at + 1 end
  repeat
    local key = #members + 1
    if close == "}" then key, at = decodeKey(text, at) end
    members[key], at = decode(settings, text, at, depth + 1)
    found, at = token(text, at)
    at = at + 1
  until found ~= ","
  if found ~= close then expected(close == "}" and "comma or object end" or "comma or array end", text, at - 1) end
  return members, at
end

local WORDS = { ["true"] = true, ["false"] = false, null = null }

-- JSON has no plus sign, leading zeros, other bases, infinity or NaN.
local function requireValidNumber(word, text, at)
  if not find(word, "^[%d-]") then expected("value", text, at) end
  if find(word, "^%-?0[%dxXbB]") or find(word, "^%-%a") then expected("value", text, at, "invalid number") end
end

-- The value from a position on, and the position behind it.
function decode(settings, text, from, depth)
  local first, at = token(text, from)
  if first == '"' then return decodeString(text, at) end
  if first == "{" or first == "[" then return decodeTable(settings, text, at, first == "{" and "}" or "]", depth) end
  local word = string.match(text, "^[%w.+-]*", at)
  local value = WORDS[word]
  if value == nil and not settings.decodesInvalid then requireValidNumber(word, text, at) end
  if value == nil then value = tonumber(word) or expected("value", text, at) end
  return value, at + #word
end

local function integer(least, most)
  return function(value, position, name)
    value = host.integer(value, position, name)
    if value >= least and value <= most then return value end
    host.badArgument(1, name, "expected integer between " .. least .. " and " .. most)
  end
end

-- A boolean, "on", "off", or the one further word.
local function switch(word)
  return function(value, position, name)
    if type(value) == "boolean" then return value end
    value = host.text(value, position, name)
    if value == "on" or value == "off" then return value == "on" end
    return value == word and word or host.badArgument(position, name, "invalid option '" .. value .. "'")
  end
end

-- For each argument of these functions: its setting, its default, and what checks it.
local OPTIONS = {
  encode_sparse_array = {
    { "convertsSparse", false, switch() },
    { "sparseRatio", 2, integer(0, MAX_INTEGER) },
    { "sparseSafe", 10, integer(0, MAX_INTEGER) },
  },
  encode_max_depth = { { "encodeDepth", 1000, integer(1, MAX_INTEGER) } },
  decode_max_depth = { { "decodeDepth", 1000, integer(1, MAX_INTEGER) } },
  encode_number_precision = { { "precision", 14, integer(1, 14) } },
  encode_keep_buffer = { { "keepsBuffers", true, switch() } },
  encode_invalid_numbers = { { "encodesInvalid", false, switch("null") } },
  decode_invalid_numbers = { { "decodesInvalid", true, switch() } },
}

-- Changes the settings whose arguments are not nil, and returns all of them.
local function configure(settings, name, ...)
  local options, values = OPTIONS[name], {}
  if select("#", ...) > #options then host.badArgument(#options + 1, name, "found too many arguments") end
  for position, option in ipairs(options) do
    local value, setting, _, check = select(position, ...), unpack(option)
    if type(value) ~= "nil" then settings[setting] = check(value, position, name) end
    values[position] = settings[setting]
  end
  if not settings.keepsBuffers then settings.buffers = nil end
  return unpack(values)
end

local function new()
  local cjson, settings = { _NAME = "cjson", _VERSION = "2.1.0", null = null, new = new }, {}
  for name, options in pairs(OPTIONS) do
    for _, option in ipairs(options) do settings[option[1]] = option[2] end
    cjson[name] = function(...) return configure(settings, name, ...) end
  end

  function cjson.encode(...)
    if select("#", ...) ~= 1 then host.badArgument(1, "encode", "expected 1 argument") end
    local buffers = settings.buffers or {}
    if settings.keepsBuffers then settings.buffers = buffers end
    return encode(settings, buffers, ..., 1)
  end

  function cjson.decode(text)
    text = host.text(text, 1, "decode")
    local value, behind = decode(settings, text, 1, 1)
    local rest, at = token(text, behind)
    if rest ~= "" then expected("the end", text, at) end
    return value
  end

  return cjson
end

return new()
