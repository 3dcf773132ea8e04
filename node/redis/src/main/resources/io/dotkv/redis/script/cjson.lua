-- JSON, with the results of lua-cjson under its default settings.

local host = ...
local byte, char, find, sub = string.byte, string.char, string.find, string.sub
local MAX_DEPTH = 1000
local cjson = { null = newproxy(false) }
local null = cjson.null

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

local function numeral(number)
  if number ~= number or math.abs(number) == math.huge then
    host.fail("Cannot serialise number: must not be NaN or Inf")
  end
  return string.format("%.14g", number)
end

-- The length of a table that is an array; 0 for an object.
local function lengthOf(value)
  local length, count = 0, 0
  for key in next, value do
    if type(key) ~= "number" or key < 1 or key % 1 ~= 0 then return 0 end
    length, count = math.max(length, key), count + 1
  end
  if length > 10 and length > 2 * count then host.fail("Cannot serialise table: excessively sparse array") end
  return length
end

local function encode(value, depth)
  local kind = type(value)
  if value == nil or value == null then return "null" end
  if kind == "string" then return quoted(value) end
  if kind == "number" then return numeral(value) end
  if kind == "boolean" then return tostring(value) end
  if kind ~= "table" then host.fail("Cannot serialise " .. kind .. ": type not supported") end
  if depth > MAX_DEPTH then host.fail("Cannot serialise, excessive nesting (" .. depth .. ")") end
  local parts, length = {}, lengthOf(value)
  for at = 1, length do parts[at] = encode(rawget(value, at), depth + 1) end
  if length > 0 then return "[" .. table.concat(parts, ",") .. "]" end
  for key, member in next, value do
    if type(key) ~= "string" and type(key) ~= "number" then
      host.fail("Cannot serialise " .. type(key) .. ": table key must be a number or string")
    end
    parts[#parts + 1] = quoted(type(key) == "number" and numeral(key) or key) .. ":" .. encode(member, depth + 1)
  end
  return "{" .. table.concat(parts, ",") .. "}"
end

function cjson.encode(...)
  if select("#", ...) ~= 1 then host.badArgument(1, "encode", "expected 1 argument") end
  return encode(..., 1)
end

local function expected(what, text, at)
  local found = at > #text and "T_END" or "invalid token"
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
  local parts, from = {}, quote + 1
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

local function decodeTable(text, open, close, depth)
  if depth > MAX_DEPTH then
    host.fail("Found too many nested data structures (" .. depth .. ") at character " .. open)
  end
  local members, found, at = {}, token(text, open + 1)
  if found == close then return members, at + 1 end
  repeat
    local key = #members + 1
    if close == "}" then key, at = decodeKey(text, at) end
    members[key], at = decode(text, at, depth + 1)
    found, at = token(text, at)
    at = at + 1
  until found ~= ","
  if found ~= close then expected(close == "}" and "comma or object end" or "comma or array end", text, at - 1) end
  return members, at
end

local WORDS = { ["true"] = true, ["false"] = false, null = null }

-- The value from a position on, and the position behind it.
function decode(text, from, depth)
  local first, at = token(text, from)
  if first == '"' then return decodeString(text, at) end
  if first == "{" or first == "[" then return decodeTable(text, at, first == "{" and "}" or "]", depth) end
  local word = string.match(text, "^[%w.+-]*", at)
  local value = WORDS[word]
  if value == nil then value = tonumber(word) or expected("value", text, at) end
  return value, at + #word
end

function cjson.decode(text)
  text = host.text(text, 1, "decode")
  local value, behind = decode(text, 1, 1)
  local rest, at = token(text, behind)
  if rest ~= "" then expected("the end", text, at) end
  return value
end

return cjson
