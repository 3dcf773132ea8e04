-- Numbers as bytes, the most significant first.

local binary = {}

-- A negative number is written in two's complement.
function binary.ofInteger(number, size)
  local bytes = {}
  for at = size, 1, -1 do
    bytes[at], number = number % 256, math.floor(number / 256)
  end
  return string.char(unpack(bytes))
end

function binary.toInteger(bytes, isSigned)
  local number = isSigned and string.byte(bytes) >= 128 and -1 or 0
  for at = 1, #bytes do number = number * 256 + string.byte(bytes, at) end
  return number
end

-- Of IEEE 754, by the size in bytes: the bits of the fraction, and the exponent of infinity.
local FRACTION_BITS = { [4] = 23, [8] = 52 }
local INFINITE = { [4] = 0xFF, [8] = 0x7FF }

local function roundToEven(number)
  local floor = math.floor(number)
  return (number - floor > 0.5 or number - floor == 0.5 and floor % 2 == 1) and floor + 1 or floor
end

-- The biased exponent and the fraction of a number without a sign.
local function fieldsOf(number, size)
  local bits, infinite = FRACTION_BITS[size], INFINITE[size]
  if number ~= number then return infinite, 2 ^ (bits - 1) end
  if number == math.huge then return infinite, 0 end
  local bias = (infinite - 1) / 2
  local exponent = number == 0 and 1 or math.max(select(2, math.frexp(number)) - 1 + bias, 1)
  local significand = roundToEven(math.ldexp(number, bits + bias - exponent))
  exponent = exponent - 1 + math.floor(significand / 2 ^ bits)
  if exponent >= infinite then return infinite, 0 end
  return exponent, significand % 2 ^ bits
end

-- The first two bytes have the sign, the exponent and the top of the fraction.
function binary.ofFloat(number, size)
  local exponent, fraction = fieldsOf(math.abs(number), size)
  local below = 256 ^ (size - 2)
  local sign = (number < 0 or number == 0 and 1 / number < 0) and 0x8000 or 0
  local head = sign + exponent * 2 ^ FRACTION_BITS[size] / below + math.floor(fraction / below)
  return binary.ofInteger(head, 2) .. binary.ofInteger(fraction % below, size - 2)
end

function binary.toFloat(bytes)
  local bits, infinite, below = FRACTION_BITS[#bytes], INFINITE[#bytes], 256 ^ (#bytes - 2)
  local head, unit = binary.toInteger(string.sub(bytes, 1, 2)), 2 ^ bits / below
  local sign, exponent = head >= 0x8000 and -1 or 1, math.floor(head % 0x8000 / unit)
  local fraction = head % unit * below + binary.toInteger(string.sub(bytes, 3))
  if exponent == infinite then return fraction == 0 and sign * math.huge or 0 / 0 end
  local significand = exponent > 0 and fraction + 2 ^ bits or fraction
  return sign * math.ldexp(significand, math.max(exponent, 1) - (infinite - 1) / 2 - bits)
end

return binary
