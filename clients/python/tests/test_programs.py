import asyncio
import contextlib
import gc
import io
import re
import signal
import subprocess
import sys
import tempfile
import textwrap
import warnings

from support import PATIENCE, ROOT, ClusterTest, endpoints

import dotkv


class ProgramsTest(ClusterTest):
    def start(self, program, **options):
        head = f"import dotkv\ndb = dotkv.DotKv({endpoints()[0]!r}, timeout={PATIENCE})\nkey = {self.key!r}\n"
        command = [sys.executable, "-c", head + textwrap.dedent(program)]
        process = self.enterContext(subprocess.Popen(command, stdout=subprocess.PIPE, text=True, **options))
        self.addCleanup(process.kill)
        return process

    def test_the_programs_of_the_guide_print_what_their_comments_say(self):
        page = (ROOT / "docs/guide/python.md").read_text("utf-8")
        program = "\n".join(re.findall(r"```python\n(.*?)```", page, re.DOTALL))
        program = re.sub(r'(?<=")(?=\w+:[^3])', self.key, program).replace("localhost:3001", endpoints()[0])
        with contextlib.redirect_stdout(io.StringIO()) as output:
            exec(program, {})
        self.assertEqual(output.getvalue().replace(self.key, "").splitlines(), re.findall(r"print\(.*  # (.*)", page))

    def test_forked_children_use_the_client_and_leave_the_lock_of_their_parent_alone(self):
        program = self.start("""
            import os, sys, warnings
            warnings.simplefilter("ignore", DeprecationWarning)
            db.strict().increment(key)
            with db.locks().lock(key, ttl=60) as lock:
                if os.fork() == 0:
                    print(db.strict().increment(key).number, lock.is_held)
                    sys.exit()
                os.wait()
                print(db.strict().increment(key).number, lock.is_held, len(db.locks().holders(key)))
            """)
        self.assertEqual(program.communicate(timeout=PATIENCE)[0], "2 False\n3 True 1\n")

    def test_ctrl_c_ends_a_wait_and_frees_the_lock(self):
        program = self.start("""
            import signal
            signal.signal(signal.SIGINT, signal.default_int_handler)
            try:
                with db.locks().lock(key, ttl=600):
                    print("waiting", flush=True)
                    db.locks().lock(key, ttl=600).acquire()
            except KeyboardInterrupt:
                print(db.locks().lock(key, wait=60).acquire())
            """)
        program.stdout.readline()
        program.send_signal(signal.SIGINT)
        self.assertEqual(program.communicate(timeout=PATIENCE)[0], "True\n")

    def test_code_that_a_program_has_generated_works_beside_the_package(self):
        folder = self.enterContext(tempfile.TemporaryDirectory())
        protoc = [sys.executable, "-m", "grpc_tools.protoc", f"-I{ROOT}/proto/src/main/proto", f"--python_out={folder}"]
        subprocess.run([*protoc, "dotkv/strict/v1/strict.proto"], check=True)
        program = """
            from dotkv.strict.v1 import strict_pb2
            print(db.strict().increment(strict_pb2.GetRequest(key=key).key).number)
            """
        self.assertEqual(self.start(program, cwd=folder).communicate(timeout=PATIENCE)[0], "1\n")

    def test_an_asyncio_client_outlives_its_loop_but_serves_one_at_a_time(self):
        db = dotkv.AsyncDotKv(endpoints(), timeout=PATIENCE)
        with asyncio.Runner() as first:
            first.run(db.strict().increment(self.key))
            self.assertRaisesRegex(RuntimeError, "another event loop", asyncio.run, db.strict().increment(self.key))
        with asyncio.Runner() as second, warnings.catch_warnings(action="ignore", category=ResourceWarning):
            self.assertEqual(second.run(db.strict().increment(self.key)).number, 2)
            second.run(db.close())
            gc.collect()

    def test_both_faces_have_the_same_methods(self):
        faces = []
        for db in (self.db, dotkv.AsyncDotKv(endpoints())):
            features = [db, db.keys(), db.types(), db.strict(), db.locks(), db.feeds(), db.admin()]
            features += [db.locks().lock("a"), db.feeds().watch()]
            stored = db.collections()
            features += [stored, stored.set("a"), stored.hash("a"), stored.sorted_set("a"), stored.list("a")]
            faces.append([{name for name in dir(feature) if not name.startswith("_")} for feature in features])
        self.assertEqual(*faces)
