#pragma once

#include "replay/seeker/mechanisms/probe/program_image.h"
#include "replay/seeker/mechanisms/search/fatal_calls.h"

namespace stopline::seek {

/// Finds straight code that ends the program before it comes to a statement. A question makes one for that
/// statement, and the arguments of the constructor must outlive it.
class DeadEnds {
  public:
    DeadEnds(ProgramImage& image, const process::ProcessMemory& memory, const std::set<Address>& statement)
        : m_image(image), m_memory(memory), m_statement(statement) {}

    [[nodiscard]] bool beginAt(Address code);

  private:
    [[nodiscard]] bool neverReturns(const flow::Instruction& call);

    ProgramImage& m_image;
    const process::ProcessMemory& m_memory;
    const std::set<Address>& m_statement;
    CodeMap m_code;
    std::map<std::string, FatalCalls> m_fatalCalls; ///< Each file has its own imports.
};

} // namespace stopline::seek
