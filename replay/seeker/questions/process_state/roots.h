// The memory at which a comparison starts: the data of the program's files, and its stack frames.
#pragma once

#include "gdbmi/debuginfo/process_image.h"
#include "replay/seeker/questions/process_state/array_shape.h"
#include "replay/seeker/questions/process_state/process_view.h"

namespace stopline::verify {

struct Root {
    enum class Kind : std::uint8_t {
        Data,     ///< a section of a file
        Variable, ///< of a frame
        Frame,    ///< its words and saved registers, of which only the pointers count
        Array,    ///< elements with given axes: of a Python object, or located by gdb
    };
    Kind kind = Kind::Data;
    Address live = 0; ///< for contents outside memory, a number that no address has
    Address replayed = 0;
    std::uint64_t size = 0;
    std::string liveBytes = {}; ///< This and `replayedBytes` hold contents that are not in memory.
    std::string replayedBytes = {};
    std::string name = {};     ///< of the file, the variable or the Python object
    std::string function = {}; ///< of the frame
    std::optional<Dwarf_Die> variable = {};
    Address frame = 0; ///< the stack pointer of the caller of that variable's function
    Surroundings around = {};
    std::vector<Axis> axes = {}; ///< This and `element` describe an Array.
    std::optional<expression::NumberType> element = {};
    bool elsewhere = false; ///< that variable lies outside its frame, as a dummy argument of Fortran does
};

/// Globals come first, then the variables of the frames from the outside in, and then the frames themselves.
/// `image` has the files of `live`.
[[nodiscard]] std::vector<Root> findRoots(ProcessView& live, ProcessView& replayed,
                                          debuginfo::ProcessImage& image);
/// The roots of a single process: the frames from the inside out, each with all its variables, and then the
/// globals.
[[nodiscard]] std::vector<Root> findRoots(ProcessView& process, debuginfo::ProcessImage& image);
/// The thread runs inside a parallel region of OpenMP.
[[nodiscard]] bool isInParallelRegion(ProcessView& process, const RegisterSet& thread,
                                      debuginfo::ProcessImage& image);
/// Where the program goes on after the outermost parallel region that the thread has started, or 0.
[[nodiscard]] Address addressAfterRegion(ProcessView& process, const RegisterSet& thread,
                                         debuginfo::ProcessImage& image);

} // namespace stopline::verify
