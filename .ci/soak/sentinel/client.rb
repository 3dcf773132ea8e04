require "redis"

$stdout.sync = true
nodes = ARGV.map { |port| { host: "127.0.0.1", port: port.to_i } }
client = Redis.new(url: "redis://mymaster", sentinels: nodes, timeout: 2)
loop do
  begin
    client.set("redis-rb", 1)
    puts "redis-rb ok"
  rescue Redis::BaseError => error
    puts "redis-rb #{error.message}"
  end
  sleep 0.2
end
