-- Binary records, in the formats of Roberto Ierusalimschy's `struct` on a little-endian machine with 64 bits.

local host = ...
local binary = host.library("binary")
local SIZES = { b = 1, B = 1, h = 2, H = 2, i = 4, I = 4, l = 8, L = 8, T = 8, f = 4, d = 8, x = 1, c = 1, s = 0 }
local MAX_INTEGER_BYTES = 32
local struct = {}

-- Each field has a letter, a size, an alignment, and a function that turns its bytes to or from big-endian order.
local function fieldsOf(format, name)
  local fields, order, alignment = {}, string.reverse, 1
  for letter, digits in string.gmatch(host.text(format, 1, name), "([^ ])(%d*)") do
    if letter == "<" or letter == "=" or letter == ">" then
      order = letter == ">" and tostring or string.reverse
    elseif letter == "!" then
      alignment = math.max(tonumber(digits) or 8, 1)
    elseif SIZES[letter] and (digits == "" or letter == "c" or letter == "i" or letter == "I") then
      local size = tonumber(digits) or SIZES[letter]
      if letter ~= "c" and letter ~= "s" and (size < 1 or size > MAX_INTEGER_BYTES) then
        host.fail("integral size " .. size .. " is not between 1 and " .. MAX_INTEGER_BYTES)
      end
      local unit = (letter == "c" or letter == "s") and 1 or math.min(size, alignment)
      fields[#fields + 1] = { letter = letter, size = size, alignment = unit, order = order }
    else
      host.badArgument(1, name, "invalid format option '" .. letter .. digits .. "'")
    end
  end
  return fields
end

local function packField(field, value, position)
  if field.letter == "s" then return host.text(value, position, "pack") .. "\0" end
  if field.letter == "c" then
    value = host.text(value, position, "pack")
    if #value < field.size then host.badArgument(position, "pack", "string too short") end
    return field.size == 0 and value or string.sub(value, 1, field.size)
  end
  if field.letter == "f" or field.letter == "d" then
    return field.order(binary.ofFloat(host.number(value, position, "pack"), field.size))
  end
  return field.order(binary.ofInteger(host.integer(value, position, "pack"), field.size))
end

function struct.pack(format, ...)
  local values, used, parts, length = { ... }, 0, {}, 0
  for at, field in ipairs(fieldsOf(format, "pack")) do
    local bytes = "\0"
    if field.letter ~= "x" then
      used = used + 1
      bytes = packField(field, values[used], used + 1)
    end
    parts[at] = string.rep("\0", -length % field.alignment) .. bytes
    length = length + #parts[at]
  end
  return table.concat(parts)
end

local function unpackField(field, bytes)
  if field.letter == "s" then return string.sub(bytes, 1, -2) end
  if field.letter == "c" then return bytes end
  if field.letter == "f" or field.letter == "d" then return binary.toFloat(field.order(bytes)) end
  return binary.toInteger(field.order(bytes), field.letter == string.lower(field.letter))
end

-- The values, and the position behind them.
function struct.unpack(format, data, from)
  data = host.text(data, 2, "unpack")
  local values, offset = {}, host.integer(from or 1, 3, "unpack") - 1
  if offset < 0 then host.badArgument(3, "unpack", "offset must be 1 or greater") end
  for _, field in ipairs(fieldsOf(format, "unpack")) do
    local size = field.size
    offset = offset + -offset % field.alignment
    if field.letter == "s" then
      size = (string.find(data, "\0", offset + 1, true) or host.fail("unfinished string in data")) - offset
    elseif size == 0 then
      size = tonumber(table.remove(values) or "") or host.fail("format 'c0' needs a previous size")
    end
    if size < 0 or offset + size > #data then host.badArgument(2, "unpack", "data string too short") end
    local bytes = string.sub(data, offset + 1, offset + size)
    if field.letter ~= "x" then values[#values + 1] = unpackField(field, bytes) end
    offset = offset + size
  end
  values[#values + 1] = offset + 1
  return unpack(values)
end

function struct.size(format)
  local length = 0
  for _, field in ipairs(fieldsOf(format, "size")) do
    if field.size == 0 then host.badArgument(1, "size", "option '" .. field.letter .. "' has no fixed size") end
    length = length + -length % field.alignment + field.size
  end
  return length
end

return struct
