"""Prints the channel `room` from its beginning, and resumes after a lost connection.

Generate the stubs first, at the top of the repository:

    python -m grpc_tools.protoc -I proto/src/main/proto --python_out=examples/python \\
        --grpc_python_out=examples/python skein/client/v1/messaging.proto skein/error/v1/error.proto
"""
import itertools, time, grpc
from skein.client.v1 import messaging_pb2 as pb, messaging_pb2_grpc as rpc

start = pb.Start(serial=1)
for endpoint in itertools.cycle(["127.0.0.1:7201"]):
    try:
        with grpc.insecure_channel(endpoint, [("grpc.keepalive_time_ms", 10_000)]) as channel:
            for response in rpc.MessagingStub(channel).Subscribe(pb.SubscribeRequest(channel="room", start=start)):
                if response.HasField("subscribed"):
                    start = pb.Start(position=response.subscribed.position)
                elif response.HasField("gap"):
                    start = pb.Start(position=pb.Position(epoch=response.gap.epoch, serial=response.gap.last_serial))
                for message in response.messages.messages:
                    print(message.serial, message.body.payload, flush=True)
                    start = pb.Start(position=pb.Position(epoch=response.messages.epoch, serial=message.serial))
    except grpc.RpcError as error:
        if error.code() not in (grpc.StatusCode.UNAVAILABLE, grpc.StatusCode.RESOURCE_EXHAUSTED):
            raise
        time.sleep(0.5)
