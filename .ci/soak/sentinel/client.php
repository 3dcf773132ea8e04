<?php
require 'Predis/Autoloader.php';
Predis\Autoloader::register();

$nodes = array_map(fn ($port) => "tcp://127.0.0.1:$port?read_write_timeout=2", array_slice($argv, 1));
$options = ['replication' => 'sentinel', 'service' => 'mymaster', 'parameters' => ['read_write_timeout' => 2]];
$client = new Predis\Client($nodes, $options);
while (true) {
    try {
        $client->set('Predis', 1);
        echo "Predis ok\n";
    } catch (Predis\PredisException $error) {
        echo "Predis {$error->getMessage()}\n";
    }
    usleep(200000);
}
