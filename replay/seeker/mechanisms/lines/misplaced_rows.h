#pragma once

#include "gdbmi/debuginfo/fortran_source.h"
#include "replay/seeker/mechanisms/flow/instruction.h"
#include "replay/seeker/mechanisms/probe/program_image.h"

namespace stopline::seek {

/// The rows of unoptimised code that are no execution of their line. In gfortran's code these are
/// rowsOfConstructHeads(), arrayLoopsOf(), and the `nop` through which a DO loop is left, which can have the
/// last line of the loop's body. In a parallel region, the code that GCC generates continues the row before
/// it. It caches its results for each function, and the image must outlive it.
class MisplacedRows {
  public:
    explicit MisplacedRows(ProgramImage& image) : m_image(image) {}
    [[nodiscard]] bool contains(const Function& function, Address code);
    /// The line of the SELECT CASE statement whose tests include the instruction, or else 0.
    [[nodiscard]] int selectionAt(const Function& function, Address code);
    /// The end of the line's own code in a row.
    [[nodiscard]] Address ownEnd(const Function& function, Address begin, Address end);

  private:
    struct Heads {
        std::set<Address> all;
        std::map<Address, int> selections;
        std::map<Address, Address> arrayLoops;
    };

    [[nodiscard]] bool isInArrayLoop(const Function& function, Address code);
    [[nodiscard]] bool leavesLoop(const Function& function, Address code);
    [[nodiscard]] const Heads& headsOf(const Function& function);

    ProgramImage& m_image;
    std::map<const std::string*, debuginfo::FortranSource> m_sources;
    std::map<const Function*, Heads> m_heads;
    std::map<const Function*, std::set<Address>> m_exits;
    std::map<const Function*, std::set<Address>> m_generated; ///< where such code begins
};

/// Reads code from the file, which has no breakpoints or patches.
[[nodiscard]] std::string codeInFileAt(ProgramImage& image, Address address, std::uint64_t size);
/// Decodes code from the file, up to the first instruction that cannot be decoded.
[[nodiscard]] std::vector<flow::Instruction> instructionsInFile(ProgramImage& image, Address begin,
                                                                Address end);

/// GCC has made it of an OpenMP region.
[[nodiscard]] inline bool isParallelRegion(const Function& function) {
    return function.symbol.find("._omp_fn.") != std::string::npos;
}

} // namespace stopline::seek
