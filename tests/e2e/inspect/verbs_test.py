"""Views across ranks, variables and breakpoint kinds, with real ranks and exact output."""
import unittest
from pathlib import Path

from inspect_support import PROGRAMS, SOURCES, InspectCase, placed


class Tests(InspectCase):
    def test_views(self):
        self.dialogue("""
            > b @UPDATE
            breakpoint 1
            > run
            > wait
            > across energy
            [0,1,3] 2.5
            [2] nan(0x…)  (NaN)
            > across rank == 3 ? 100 : rank
            [0] 0
            [1] 1
            [2] 2
            [3] 100  (outlier)
            min 0 (rank 0), max 100 (rank 3)
            > console p cell.id
            [0-3] 2
            > console continue
            ! Stopline controls the ranks and their breakpoints. Use its own command for `continue`.
            > group even comm 2
            even: 0,2
            > array values rank even
            [0] double [0:4]: 4 values, min 0 at [0], max 4 at [3], mean 2.125
            [0]   0 2 2.5 4
            [2] double [0:4]: 4 values, min 2 at [0], max 4 at [3], mean 2.66666667, 1 NaN (first at [2])
            [2]   2 2 nan 4
            > focus 0
            > p cell
            [0] cell = {id = 2, mass = 1.5}
            > up
            [0] #1 main @CALL
            > up
            ! [0] there is no such frame
            > across grid[1][2]
            [0-3] 6
            > array grid
            [0] short [0:2][0:3]: 6 values, min -2 at [0][1], max 6 at [1][2], mean 2.83333333
            [0]   [0][:] 1 -2 3
            [0]   [1][:] 4 5 6
            > array grid[:][1] csv column.csv
            [0] short [0:2][1]: 2 values, min -2 at [0][1], max 5 at [1][1], mean 1.5
            > expect array flat[0:3][0:2] contains [2][:] 5 6
            > expect array *flat@4 contains 1 -2 3 4
            > expect array flat[1:6:2] contains -2 4 6
            > expect array rows contains [1][:] 3 4
            > expect array waves contains [1][:] 3 4
            > expect array cells[:].mass contains 0.5 1.5
            > expect array large contains 10000000 values, min 1 at [0], max 1 at [0], mean 1
            > array large rank 1
            [1] double [0:0]: 0 values
            > array flat
            ! [0] The length is unknown. Give a range, as in p[0:n]. A flat matrix is p[0:rows][0:columns].
            > array grid[2]
            ! [0] `2` is outside the bounds 0 to 1.
            > array flat[0:9000000000]
            ! [0] The array is larger than 1 GiB. Take a slice, or give a step.
            > down
            [0] #0 update @UPDATE
            > expect list contains // UPDATE
            > expect list edge contains // EDGE
            > sources cells
            cells.cpp
            > focus all
            > catch MPI_Barrier
            catchpoint 2
            > c
            > wait
            > stacks
            [0] main @FIRST
              [0] edge @EDGE
                [0] MPI_Barrier
            [1-3] main @OTHERS
              [1-3] MPI_Barrier
            > group inner in @OTHERS
            inner: 1-3
            > ungroup even
            > groups
            inner: 1-3
            """, "-n", 4, PROGRAMS / "cells")
        self.assertEqual((self.folder / "column.csv").read_text(), "rank,index1,index2,value\n0,0,1,-2\n0,1,1,5\n")

    def test_control(self):
        self.dialogue("""
            > tbreak @UPDATE
            breakpoint 1
            > log @SUM "{{{i}}} {total} {nothing}" rank 1 if i > 4
            logpoint 2
            > run
            > wait
            > watch local
            watchpoint 3
            > c
            > wait
            > expect state all local changed from 0 to 7
            > c
            > wait
            > expect state all local went out of scope
            > watch rows[0]@2 rank 0
            ! The processor can watch only four values of 8 bytes per rank. Watch a single element, or delete \
another watchpoint.
            > tbreak @SUM ignore 2
            breakpoint 5
            > c
            > wait
            > expect print i = 3
            > watch total if total > 6
            watchpoint 6
            > c
            > wait
            > expect state all total changed from 6 to 10
            > c
            > wait
            > undo
            > expect print total = 10
            > c
            > wait
            > expect state all total changed from 10 to 15
            > delete 6
            > expect logs contains [1] {5} 10 <No symbol "nothing" in current context.>
            > catch recv tag 2 peer 1
            catchpoint 7
            > catch send tag 2 peer 0
            catchpoint 8
            > catch throw
            catchpoint 9
            > c
            > wait
            > expect print tag = 2
            > c
            > wait
            > expect where all @THROW
            > undo
            > expect print tag = 2
            > breakpoints
            2 log @SUM "{{{i}}} {total} {nothing}" if i > 4 rank 1 hits 1
            7 catch recv peer 1 tag 2 hits 1
            8 catch send peer 0 tag 2 hits 1
            9 catch throw hits 0
            > delete all
            > tbreak @WORKER
            breakpoint 10
            > c
            > wait
            > expect print me = 1
            > expect threads contains @WORKER
            > expect stacks threads contains [0,1] main._omp_fn
            > expect events 0 contains (MPI thread 1)
            > thread 1
            > expect print me = 0
            > n
            > expect print me = 0
            > expect state all after step
            > thread 99
            ! Invalid thread id: 99
            """, "-n", 2, PROGRAMS / "cells")

    def test_fortran(self):
        self.dialogue("""
            > break @UNRELATED
            breakpoint 1
            > run
            > wait
            > print COLUMNS + field(1,2)
            [0] COLUMNS + field(1,2) = 5
            > modules
            module grid: 3 variables
            > expect modules grid contains real(4), allocatable (0:1,3)
            > array field
            [0] real(4) (0:1,1:3): 6 values, min -1 at (0,3), max 2 at (0,2), mean 0.666666667
            [0]   (:,1) 1 1
            [0]   (:,2) 2 2
            [0]   (:,3) -1 -1
            > expect array field(0,2:columns) contains 2 -1
            > expect array x(1:n,2) contains 2 2
            > expect array cells(:)%mass contains 0.5 1.5
            > watch field(0,1) if n .eq. 2
            watchpoint 2
            > up
            [0] #1 fields @FILLED
            > expect array section(2,:) contains 11 7 3
            > c
            > wait
            > expect state 0 field(0,1) changed from 1 to 9
            > log @SEND "j={j}" ignore 1
            logpoint 3
            > catch MPI_Send if j .eq. 3
            catchpoint 4
            > c
            > wait
            > expect where 0 @SEND
            > logs
            [0] j=2
            [0] j=3
            """, "-n", 1, PROGRAMS / "fields")

    def test_fortran_stack_depth_is_stable(self):
        sources = {"work.f90": "subroutine work(i)\nprint *, i\nend\n",
                   "loop.f90": "subroutine loop\ndo i = 1, 3\ncall work(i)\nend do\nend\n",
                   "top.f90": "program top\ncall MPI_Init(i)\ncall loop\ncall MPI_Finalize(i)\nend\n"}
        for name, text in sources.items():
            (self.folder / name).write_text(text)
        self.call("mpifort", "-g", "-O2", "-fno-inline", *reversed(sources), "-o", "app")
        self.dialogue("""
            > b work
            breakpoint 1
            > run
            > wait
            > bt
            [0] work work.f90:1
            [0] loop loop.f90:3
            [0] top top.f90:3
            > expect print i = 1
            > c
            > wait
            > c
            > wait
            > undo
            > expect print i = 2
            """, "-n", 1, "./app")

    def test_python(self):
        self.dialogue("""
            > catch MPI_Barrier
            catchpoint 1
            > run
            > wait
            > where
            [0] @BARRIER <module>
            > c
            > wait
            > expect state 0 uncaught KeyError('step')
            > bt
            [0] read @RAISE
            [0] <module> @READ
            > locals
            [0] argument settings = {'steps': 3}
            > expect print settings = {'steps': 3}
            > expect list contains # RAISE
            """, "-n", 1, "/usr/bin/python3", SOURCES / "raises.py")

    def test_moved_sources(self):
        self.call("mpicc", "-g", f"-fdebug-prefix-map={SOURCES}=/moved", SOURCES / "waits.c", "-o", "app")
        self.dialogue(f"""
            > list waits.c:1
            ! cannot read line 1 of /moved/waits.c; if the sources have moved, use `sourcemap OLD NEW`
            > sourcemap /moved "{SOURCES}"
            > expect list @DONE contains // DONE
            """, "./app")

    @unittest.skipUnless("avx512f" in Path("/proc/cpuinfo").read_text(), "needs AVX-512")
    def test_calls_keep_vector_registers(self):
        for arguments, low in (((), 8), (("narrow",), 0)):
            printed = self.script(placed("break @HELD; run; wait; print clobber(2); expect print clobber(3) = 6; "
                                         "delete all; continue; wait exited; output"),
                                  "-n", 1, PROGRAMS / "vectors", *arguments)
            self.assertIn(f"{low} 1 8 78;{low} 1 8 79;{low} 1 8 80;", printed)


if __name__ == "__main__":
    unittest.main()
