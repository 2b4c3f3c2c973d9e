#pragma once

#include "gdbmi/base/process/process_maps.h"
#include "replay/seeker/questions/data_races/known_functions.h"
#include "replay/seeker/questions/data_races/vector_clock.h"
#include "tracelib/format/control/memory_control.h"

#include <map>
#include <set>

namespace stopline::races {

/// The files of one probe, and the known functions in them. SiteTable owns it, and makes a new one for each
/// probe.
class LoadedCode {
  public:
    enum class Role : std::uint8_t {
        Other,
        Libc,
        Runtime, ///< its locks and atomic instructions do not order the program's accesses
        Stopline,
    };
    struct Function {
        KnownFunction known;
        std::string name;
    };
    struct Part {
        process::Mapping mapping;
        Role role = Role::Other;

        [[nodiscard]] std::string fileName() const {
            return mapping.path.substr(mapping.path.rfind('/') + 1);
        }
    };

    LoadedCode(int pid, const trace::MemoryControl& control);

    /// It is empty if nothing is mapped there, and valid until the next call.
    [[nodiscard]] const Part& partAt(Address address);
    /// Null unless a known function starts here.
    [[nodiscard]] const Function* functionAt(Address address);

  private:
    void readFunctions(const Part& part);

    int m_pid;
    std::vector<Part> m_parts;
    Part m_nothing;
    std::set<Address> m_read;
    std::map<Address, Function> m_functions;
};

} // namespace stopline::races
