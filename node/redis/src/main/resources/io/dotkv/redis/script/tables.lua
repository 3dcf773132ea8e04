-- The functions of `table` whose native forms could not be ended.

local host = ...
local tables = {}

local function check(list, name)
  if type(list) ~= "table" then host.badArgument(1, name, "table expected, got " .. type(list)) end
end

function tables.insert(list, position, value)
  check(list, "insert")
  position = host.integer(position, 2, "insert")
  for at = #list, position, -1 do rawset(list, at + 1, rawget(list, at)) end
  rawset(list, position, value)
end

local function less(left, right) return left < right end

-- A merge sort, from the bottom up.
function tables.sort(list, precedes)
  check(list, "sort")
  precedes = precedes or less
  local size, width, from, to = #list, 1, {}, {}
  for at = 1, size do from[at] = rawget(list, at) end
  while width < size do
    for first = 1, size, 2 * width do
      local middle, last = math.min(first + width - 1, size), math.min(first + 2 * width - 1, size)
      local left, right = first, middle + 1
      for at = first, last do
        if left > middle or right <= last and precedes(from[right], from[left]) then
          to[at], right = from[right], right + 1
        else
          to[at], left = from[left], left + 1
        end
      end
    end
    from, to, width = to, from, 2 * width
  end
  for at = 1, size do rawset(list, at, from[at]) end
end

return tables
