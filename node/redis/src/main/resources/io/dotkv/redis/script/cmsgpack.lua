-- MessagePack, with the results of lua-cmsgpack.

local host = ...
local binary, char = host.library("binary"), string.char
-- Deeper tables, and so cycles, are packed as nil.
local MAX_DEPTH = 16
local cmsgpack = { _NAME = "cmsgpack", _VERSION = "lua-cmsgpack 0.4.0" }

-- The bytes of an integer as values, so that packing it leaves no garbage.
local function bytesOf(number, size, ...)
  if size == 0 then return ... end
  return bytesOf(math.floor(number / 256), size - 1, number % 256, ...)
end

local function packNumber(number)
  if number % 1 ~= 0 or number >= 2 ^ 63 or number < -2 ^ 63 then
    local single = binary.ofFloat(number, 4)
    return binary.toFloat(single) == number and "\202" .. single or "\203" .. binary.ofFloat(number, 8)
  end
  if number >= -32 and number < 128 then return char(number % 256) end
  for power = 0, 3 do
    local size = 2 ^ power
    if number >= 0 and number < 256 ^ size or number < 0 and -2 * number <= 256 ^ size then
      return char((number < 0 and 0xD0 or 0xCC) + power, bytesOf(number, size))
    end
  end
end

-- `wide` is the code for a length of two bytes; that for four follows it.
local function header(length, fixed, fixedBelow, wide)
  if length < fixedBelow then return char(fixed + length) end
  local size = length < 65536 and 2 or 4
  return char(wide + size / 2 - 1, bytesOf(length, size))
end

local function pack(value, depth)
  local kind = type(value)
  if kind == "number" then return packNumber(value) end
  if kind == "boolean" then return value and "\195" or "\194" end
  if kind == "string" then
    return (#value >= 32 and #value < 256 and char(0xD9, #value) or header(#value, 0xA0, 32, 0xDA)) .. value
  end
  if kind ~= "table" or depth == MAX_DEPTH then return "\192" end
  local count, last, parts = 0, 0, {}
  for key in next, value do
    count, last = count + 1, math.max(last, type(key) == "number" and key >= 1 and key % 1 == 0 and key or math.huge)
  end
  if last == count then
    for at = 1, count do parts[at] = pack(value[at], depth + 1) end
    return header(count, 0x90, 16, 0xDC) .. table.concat(parts)
  end
  for key, member in next, value do
    parts[#parts + 1] = pack(key, depth + 1)
    parts[#parts + 1] = pack(member, depth + 1)
  end
  return header(count, 0x80, 16, 0xDE) .. table.concat(parts)
end

function cmsgpack.pack(...)
  if select("#", ...) == 0 then host.badArgument(0, "pack", "MessagePack pack needs input.") end
  local parts = {}
  for at = 1, select("#", ...) do parts[at] = pack((select(at, ...)), 0) end
  return table.concat(parts)
end

local function take(input, size)
  if input.offset + size > #input.bytes then host.fail("Missing bytes in input.") end
  input.offset = input.offset + size
  return string.sub(input.bytes, input.offset - size + 1, input.offset)
end

local function unsigned(input, size) return binary.toInteger(take(input, size)) end

local read

local function readArray(input, count)
  local array = {}
  for at = 1, count do array[at] = read(input) end
  return array
end

local function readMap(input, count)
  local map = {}
  for _ = 1, count do
    local key = read(input)
    map[key] = read(input)
  end
  return map
end

function read(input)
  local code = string.byte(input.bytes, input.offset + 1) or host.fail("Missing bytes in input.")
  input.offset = input.offset + 1
  if code < 0x80 then return code end
  if code < 0x90 then return readMap(input, code - 0x80) end
  if code < 0xA0 then return readArray(input, code - 0x90) end
  if code < 0xC0 then return take(input, code - 0xA0) end
  if code >= 0xE0 then return code - 256 end
  if code == 0xC0 then return nil end
  if code == 0xC2 or code == 0xC3 then return code == 0xC3 end
  if code == 0xCA or code == 0xCB then return binary.toFloat(take(input, 4 * (code - 0xC9))) end
  if code >= 0xCC and code <= 0xD3 then return binary.toInteger(take(input, 2 ^ (code % 4)), code >= 0xD0) end
  if code >= 0xDE then return readMap(input, unsigned(input, 2 * (code - 0xDD))) end
  if code >= 0xDC then return readArray(input, unsigned(input, 2 * (code - 0xDB))) end
  if code >= 0xD9 then return take(input, unsigned(input, 2 ^ (code - 0xD9))) end
  host.fail("Bad data format in input.")
end

-- The offset of what is left, or -1, and at most `limit` values. With neither limit nor offset it is `unpack`.
function cmsgpack.unpack_limit(bytes, limit, offset)
  local input = { bytes = host.text(bytes, 1, "unpack"), offset = host.integer(offset or 0, 3, "unpack") }
  limit = host.integer(limit, 2, "unpack")
  if limit < 0 or input.offset < 0 or input.offset > #input.bytes then
    host.fail("Invalid request to unpack with offset of " .. input.offset .. " and limit of " .. limit .. ".")
  end
  if limit == 0 and input.offset == 0 then return cmsgpack.unpack(bytes) end
  local values, count = {}, 0
  while count < limit and input.offset < #input.bytes do
    count = count + 1
    values[count] = read(input)
  end
  return input.offset < #input.bytes and input.offset or -1, unpack(values, 1, count)
end

function cmsgpack.unpack_one(bytes, offset) return cmsgpack.unpack_limit(bytes, 1, offset) end

function cmsgpack.unpack(bytes) return select(2, cmsgpack.unpack_limit(bytes, math.huge)) end

return cmsgpack
